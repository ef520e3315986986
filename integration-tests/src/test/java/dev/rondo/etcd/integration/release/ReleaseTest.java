package dev.rondo.etcd.integration.release;

import static dev.rondo.etcd.integration.release.ReleaseOwner.URL;
import static dev.rondo.etcd.integration.release.ReleaseOwner.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

/**
 * Releases the last commit twice, and checks the bundle by the requirements of Maven Central:
 * https://central.sonatype.org/publish/requirements/
 */
@FullRun.BeforeRelease
class ReleaseTest {
  private static final List<String> BOMS = List.of("rondo-bom", "rondo-libraries-bom");
  private static final String GROUP = "dev.rondo";
  private static final String PROGRAM = "rondo-companion-program";
  private static final Map<String, String> CHECKSUMS = Map.of(".md5", "MD5", ".sha1", "SHA-1");

  @TempDir static Path home;

  private static Bundle built;
  private static List<PortalStandIn.Upload> uploads;
  private static Bundle uploaded;
  private static Terminal repository;
  private static String publicKey;

  @BeforeAll
  static void releaseTwice() throws Exception {
    try (PortalStandIn portal = new PortalStandIn();
        ReleaseOwner owner = new ReleaseOwner(home)) {
      Terminal first = owner.prepare("first", portal);
      ManualPage steps = first.page("RELEASING.md");
      first.run(steps.block("sh", "-Prelease\n"));
      built = Bundle.of(Files.readAllBytes(first.folder().resolve(ReleaseOwner.BUNDLE)));

      Terminal second = owner.prepare("another folder", portal).with("TZ", "Pacific/Auckland");
      Files.writeString(second.folder().resolve("token.xml"), steps.block("xml", "<server>"));
      second.run(steps.block("sh", "-DskipUpload=false").strip() + " --global-settings token.xml");
      uploads = portal.uploads();
      uploaded = uploads.get(0).bundle();
      repository = Terminal.in(uploaded.unpack(home.resolve("repository")));
      publicKey = second.run("gpg --armor --export");
    }
  }

  @Test
  void theReleaseUploadsOnceAndRequiresManualPublishing() {
    assertThat(uploads)
        .map(PortalStandIn.Upload::query)
        .singleElement()
        .asString()
        .contains("publishingType=USER_MANAGED");
  }

  @Test
  void theBundleHasExactlyTheReleasedFilesWithSignaturesAndChecksums() {
    List<String> expected = new ArrayList<>();
    for (String file : files()) {
      expected.addAll(List.of(file, file + ".asc"));
      CHECKSUMS.keySet().forEach(extension -> expected.add(file + extension));
    }

    assertThat(uploaded.names()).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void theChecksumsAreRight() throws NoSuchAlgorithmException {
    for (String file : files()) {
      for (Map.Entry<String, String> checksum : CHECKSUMS.entrySet()) {
        byte[] digest = MessageDigest.getInstance(checksum.getValue()).digest(uploaded.bytes(file));
        assertThat(uploaded.text(file + checksum.getKey()))
            .as(file)
            .isEqualTo(HexFormat.of().formatHex(digest));
      }
    }
  }

  @Test
  void thePublicKeyVerifiesEachSignature() throws Exception {
    Files.writeString(home.resolve("key.asc"), publicKey);
    repository.run("gpg --no-options --homedir .. --dearmor <../key.asc >../key.gpg");

    for (String file : files()) {
      assertThat(
              repository.run("LANGUAGE=en gpgv --keyring ../key.gpg %1$s.asc %1$s".formatted(file)))
          .contains("Good signature");
    }
  }

  @Test
  void twoBuildsGiveTheSameFiles() {
    assertThat(files())
        .filteredOn(file -> !MessageDigest.isEqual(built.bytes(file), uploaded.bytes(file)))
        .isEmpty();
  }

  @Test
  void eachPomHasWhatCentralRequiresWithoutAParentOrAProperty() throws Exception {
    XPath xpath = XPathFactory.newInstance().newXPath();
    for (String artifact : artifacts()) {
      String name = file(artifact, ".pom");
      Document pom =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(repository.folder().resolve(name).toFile());

      assertThat(xpath.evaluate("/project/groupId", pom)).isEqualTo(GROUP);
      assertThat(xpath.evaluate("/project/version", pom)).isEqualTo(VERSION);
      assertThat(xpath.evaluate("/project/url", pom)).isEqualTo(URL);
      assertThat(xpath.evaluate("/project/scm/url", pom)).isEqualTo(URL);
      assertThat(xpath.evaluate("/project/scm/connection", pom)).isEqualTo("scm:git:" + URL);
      for (String element :
          List.of(
              "name",
              "description",
              "licenses/*/name",
              "licenses/*/url",
              "developers/*/name",
              "developers/*/email")) {
        assertThat(xpath.evaluate("/project/" + element, pom))
            .as("%s of %s", element, name)
            .isNotBlank();
      }
      assertThat(xpath.evaluate("//dependency[not(version)]/artifactId", pom)).as(name).isEmpty();
      assertThat(uploaded.text(name))
          .contains("xmlns=\"http://maven.apache.org/POM/4.0.0\"")
          .doesNotContain("<parent>", "${", "-SNAPSHOT", "<repositories>", "<scope>test");
    }
  }

  @Test
  void thePomsKeepTheirExclusionsImportsAndGradleMetadataMarker() {
    assertThat(uploaded.text(file("rondo-client-wire", ".pom")))
        .containsPattern("<exclusion>\\s*<groupId>com.google.api.grpc<");
    assertThat(uploaded.text(file("rondo-client-shaded", ".pom")))
        .contains("slf4j-api")
        .doesNotContain("<artifactId>rondo-client<", "<artifactId>grpc-netty<");
    assertThat(uploaded.text(file("rondo-libraries-bom", ".pom")))
        .contains("grpc-bom", "<scope>import");
    assertThat(uploaded.text(file("jetcd-over-rondo", ".pom")))
        .contains("do_not_remove: published-with-gradle-metadata");
  }

  @Test
  void theJarsThatContainLibrariesHaveTheirLicenses() throws IOException {
    String[] common = {
      "META-INF/license/LICENSE.protobuf.txt", "META-INF/license/LICENSE.boringssl.txt"
    };
    Bundle program = Bundle.of(uploaded.bytes(file(PROGRAM, "-all.jar")));

    assertThat(contents("rondo-client-shaded", ".jar"))
        .contains(common)
        .contains("META-INF/license/LICENSE.pcollections.txt");
    assertThat(program.names()).contains(common);
    assertThat(program.text("META-INF/NOTICE")).contains("Rondo", "Apache Ratis");
    assertThat(program.text("META-INF/LICENSE.txt")).contains("QOS.ch");
  }

  @Test
  void eachJarHasTheLicenseAndTheNoticeAndItsSourcesAndDocumentation() throws IOException {
    for (String artifact : jars()) {
      assertThat(contents(artifact, ".jar"))
          .as(artifact)
          .contains("META-INF/LICENSE", "META-INF/NOTICE")
          .anyMatch(name -> name.endsWith(".class"));
      assertThat(contents(artifact, "-sources.jar"))
          .as(artifact)
          .anyMatch(name -> name.endsWith(".java"));
      assertThat(contents(artifact, "-javadoc.jar"))
          .as(artifact)
          .containsAnyOf("index.html", "README.md");
    }
  }

  @Test
  void theCompanionRunsAsAProgram() throws Exception {
    Path jar = repository.folder().resolve(file(PROGRAM, "-all.jar"));

    assertThat(JavaProgram.run(List.of("-jar", jar.toString(), "--version")).output())
        .contains(VERSION);
  }

  @Test
  void theBillOfMaterialsListsRuntimeLibrariesButNoTestLibraries() {
    JsonObject bill =
        JsonParser.parseString(uploaded.text(file("rondo-client", "-cyclonedx.json")))
            .getAsJsonObject();

    assertThat(bill.get("bomFormat").getAsString()).isEqualTo("CycloneDX");
    assertThat(bill.getAsJsonArray("components"))
        .map(component -> component.getAsJsonObject().get("name").getAsString())
        .contains("rondo-client-kv", "grpc-netty", "protobuf-java", "failsafe")
        .doesNotContain("junit-jupiter", "rondo-client-testing", "rondo-companion-server");
  }

  @Test
  void thePagesKeepTheVersionOfTheLastRelease(@TempDir Path folder) throws Exception {
    Terminal clone = Terminal.inCloneAt(folder);

    clone.run(".ci/set-version 9.8.7 && .ci/set-version 9.9.0-SNAPSHOT && mvn --quiet validate");

    assertThat(clone.run("git grep -h -e 9.8.7 -e -SNAPSHOT -- '*pom.xml'").lines())
        .isNotEmpty()
        .allMatch(line -> line.contains("9.9.0-SNAPSHOT"));
    assertThat(clone.page("README.md").text()).contains("<version>9.8.7<");
    assertThat(clone.page("docs/getting-started.md").text())
        .contains("<version>9.8.7<", "rondo-client:9.8.7")
        .doesNotContain("-SNAPSHOT");
  }

  @Test
  void aSnapshotAndAMissingUrlAreRefusedAtOnce(@TempDir Path folder) throws Exception {
    Terminal clone = Terminal.inCloneAt(folder);
    clone.run(
        ".ci/set-version 9.8.7-SNAPSHOT && sed -i 's|\\(<rondo.repository.url>\\)[^<]*|\\1|' pom.xml");

    ProgramResult result = clone.attempt("mvn -Prelease");

    assertThat(result.code()).isNotZero();
    assertThat(result.output())
        .contains("Set the version of the release first", "Set rondo.repository.url in pom.xml")
        .doesNotContain("Compiling");
  }

  private static List<String> files() {
    List<String> files = new ArrayList<>();
    for (String artifact : artifacts()) {
      files.addAll(List.of(file(artifact, ".pom"), file(artifact, "-cyclonedx.json")));
    }
    for (String artifact : jars()) {
      Stream.of(".jar", "-sources.jar", "-javadoc.jar")
          .forEach(end -> files.add(file(artifact, end)));
    }
    files.addAll(List.of(file(PROGRAM, "-all.jar"), file("jetcd-over-rondo", ".module")));
    return files;
  }

  private static List<String> artifacts() {
    return Stream.concat(BOMS.stream(), jars().stream()).toList();
  }

  private static List<String> jars() {
    List<String> listed = PublicPackages.artifacts(uploaded.text(file("rondo-bom", ".pom")));
    return Stream.concat(listed.stream(), Stream.of(PROGRAM)).toList();
  }

  private static Iterable<String> contents(String artifact, String end) throws IOException {
    return Bundle.of(uploaded.bytes(file(artifact, end))).names();
  }

  private static String file(String artifact, String end) {
    return GROUP.replace('.', '/') + "/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, VERSION, end);
  }
}
