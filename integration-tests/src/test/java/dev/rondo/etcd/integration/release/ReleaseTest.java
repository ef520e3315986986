package dev.rondo.etcd.integration.release;

import static dev.rondo.etcd.integration.release.ReleaseOwner.URL;
import static dev.rondo.etcd.integration.release.ReleaseOwner.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.rondo.etcd.integration.FullRun;
import dev.rondo.etcd.integration.JavaProgram;
import dev.rondo.etcd.integration.JavaProgram.ProgramResult;
import dev.rondo.etcd.integration.ManualPage;
import dev.rondo.etcd.integration.QuietMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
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
@FullRun
@QuietMachine
class ReleaseTest {
  private static final List<String> POMS =
      List.of("rondo-root", "rondo-parent", "rondo-bom", "rondo-libraries-bom");
  private static final String PROGRAM = "rondo-companion-program";
  private static final Map<String, String> CHECKSUMS =
      Map.of(".md5", "MD5", ".sha1", "SHA-1", ".sha256", "SHA-256", ".sha512", "SHA-512");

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
  void onlyTheSecondCommandUploadsAndLeavesPublishingToTheOwner() {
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
  void eachPomHasWhatCentralRequiresWhenOnlyTheBundleIsThere(@TempDir Path folder)
      throws Exception {
    Terminal reader = Terminal.in(folder);
    uploaded.unpack(folder.resolve("repository"));
    Files.writeString(
        folder.resolve("pom.xml"),
        """
        <project>
          <modelVersion>4.0.0</modelVersion>
          <groupId>example</groupId><artifactId>reader</artifactId><version>1</version>
        </project>
        """);
    XPath xpath = XPathFactory.newInstance().newXPath();
    for (String artifact : artifacts()) {
      Document pom = effectivePom(reader, artifact);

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
            .as("%s of %s", element, artifact)
            .isNotBlank()
            .doesNotContain("${");
      }
      assertThat(uploaded.text(file(artifact, ".pom")))
          .doesNotContain("-SNAPSHOT", "<repositories>");
    }
  }

  private static Document effectivePom(Terminal reader, String artifact) throws Exception {
    Path pom = reader.folder().resolve(artifact + ".xml");
    reader.run(
        "mvn --quiet -Dmaven.repo.local=repository help:effective-pom -Dartifact=dev.rondo:%s:%s -Doutput='%s'"
            .formatted(artifact, VERSION, pom));
    return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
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
  void theBillOfMaterialsNamesTheLibrariesThatShipAndNoneOfTheTests() {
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
  void aSnapshotAndValuesFromTheCommandLineAreRefusedAtOnce(@TempDir Path folder) throws Exception {
    Terminal clone = Terminal.inCloneAt(folder);
    clone.run(
        ".ci/set-version 9.8.7-SNAPSHOT && sed -i 's|\\(<rondo.repository.url>\\)[^<]*|\\1|' pom.xml");

    ProgramResult result = clone.attempt("mvn -Prelease -Drondo.repository.url=" + URL);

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
    return Stream.concat(POMS.stream(), jars().stream()).toList();
  }

  private static List<String> jars() {
    String bom = uploaded.text(file("rondo-bom", ".pom"));
    Stream<String> listed =
        Pattern.compile("<artifactId>(.+)</artifactId>")
            .matcher(bom.substring(bom.indexOf("<dependencyManagement>")))
            .results()
            .map(artifact -> artifact.group(1));
    return Stream.concat(listed, Stream.of(PROGRAM)).toList();
  }

  private static Iterable<String> contents(String artifact, String end) throws IOException {
    return Bundle.of(uploaded.bytes(file(artifact, end))).names();
  }

  private static String file(String artifact, String end) {
    return "dev/rondo/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, VERSION, end);
  }
}
