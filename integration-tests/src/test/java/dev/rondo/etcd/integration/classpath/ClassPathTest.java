package dev.rondo.etcd.integration.classpath;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.integration.UserAgents;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.KeyAlgorithm;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests the client and the companion server on the class paths of applications that bring their own
 * libraries. {@code docs/guide/troubleshooting.md} names the same ones.
 */
@Timeout(300)
@FullRun.BeforeRelease
class ClassPathTest {
  /** The applications of every run. The others run only in full length. */
  private static final Set<HostApplication> ALWAYS =
      EnumSet.of(
          HostApplication.OLDER,
          HostApplication.OLDEST,
          HostApplication.NEWEST,
          HostApplication.SPRING_BOOT_3,
          HostApplication.SHADED_GRPC);

  private static final Set<HostApplication> TOO_OLD =
      EnumSet.of(
          HostApplication.OLDER,
          HostApplication.OLD_GRPC,
          HostApplication.OLD_GRPC_API,
          HostApplication.OLD_PROTOBUF,
          HostApplication.OLD_EPOLL,
          HostApplication.MIXED_NETTY,
          HostApplication.NEW_GRPC_OLD_NETTY);

  private static final Pattern LIBRARY =
      Pattern.compile("(grpc-core|grpc-netty|netty-common|protobuf-java|guava)-(\\d.*)\\.jar");

  @TempDir private Path folder;

  private static final List<Runnable> CLOSINGS = new ArrayList<>();
  private static ClassPaths classPaths;
  private static Certificates certificates;
  private static DnsServer dns;
  private static EtcdCluster plain;
  private static EtcdCluster secure;
  private static Certificates p521;
  private static EtcdCluster secureWithP521; // which BoringSSL would refuse

  @BeforeAll
  static void start() {
    classPaths = new ClassPaths();
    CLOSINGS.add(classPaths::close);
    certificates = Certificates.create();
    CLOSINGS.add(certificates::close);
    dns = DnsServer.start(new DnsRecords().host(ClientProgram.HOST, "127.0.0.1"));
    CLOSINGS.add(dns::close);
    plain = EtcdBackend.companion().cluster().start();
    CLOSINGS.add(plain::close);
    secure = EtcdBackend.companion().cluster().tls(certificates).start();
    CLOSINGS.add(secure::close);
    p521 = Certificates.withKeys(KeyAlgorithm.P_256, KeyAlgorithm.P_521);
    CLOSINGS.add(p521::close);
    secureWithP521 = EtcdBackend.companion().cluster().tls(p521).start();
    CLOSINGS.add(secureWithP521::close);
  }

  @AfterAll
  static void stop() {
    Closing.all(CLOSINGS);
  }

  static Stream<Arguments> supported() {
    return applications(host -> !TOO_OLD.contains(host));
  }

  static Stream<Arguments> all() {
    return applications(host -> true);
  }

  private static Stream<Arguments> applications(Predicate<HostApplication> isMeant) {
    return Stream.of(HostApplication.values())
        .filter(isMeant)
        .filter(host -> Lengths.areFull() || ALWAYS.contains(host))
        .flatMap(
            host ->
                Stream.of(Resolution.values())
                    .filter(way -> Lengths.areFull() || way == Resolution.MAVEN_FIRST)
                    .map(way -> Arguments.of(host, way)));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("supported")
  void theClientWorksWithTheHostApplicationsLibraries(HostApplication host, Resolution resolution)
      throws Exception {
    List<File> classPath = classPaths.of(host, List.of("rondo-client"), resolution);
    System.out.printf("[figure] %s, %s: %s%n", host, resolution, libraries(classPath));

    assertClientWorks(classPath);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("all")
  void theShadedClientWorksWithTheHostApplicationsLibraries(
      HostApplication host, Resolution resolution) throws Exception {
    assertClientWorks(classPaths.of(host, List.of("rondo-client-shaded"), resolution));
  }

  private static String assertClientWorks(List<File> classPath) throws Exception {
    return assertWorks(
        classPath,
        ClientProgram.class,
        plain.endpoints().get(0),
        secureWithP521.endpoints().get(0),
        p521.ca().toString(),
        String.valueOf(dns.address().getPort()));
  }

  @Test
  void tlsWorksWithoutAWarningWhereNettyHasNoNativeTls() throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client"), Resolution.MAVEN_FIRST);
    assertThat(classPath.removeIf(file -> file.getName().contains("tcnative"))).isTrue();
    Class<?> logger = LoggerFactory.getILoggerFactory().getClass();
    classPath.add(JavaProgram.locationOf(logger).toFile());

    assertThat(assertClientWorks(classPath))
        .doesNotContain(" WARN ", "SLF4J", "io.grpc", "tcnative");
  }

  @Test
  void aPlaintextCallToAnIpAddressInitializesNeitherTlsNorDns() throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client"), Resolution.MAVEN_FIRST);

    ProgramResult programResult =
        JavaProgram.run(
            List.of(
                "-verbose:class",
                "-cp",
                join(classPath) + File.pathSeparator + programs(),
                LookupProgram.class.getName(),
                plain.endpoints().get(0)));

    assertThat(programResult.output())
        .contains("PutResponse$Builder")
        .doesNotContain(
            "io.netty.handler.ssl.OpenSsl ", "DefaultDnsCache", "sun.security.provider.NativePRNG");
  }

  static Stream<Arguments> withoutJetcd() {
    return applications(host -> !TOO_OLD.contains(host) && host != HostApplication.JETCD);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("withoutJetcd")
  void theJetcdBridgeWorksWithTheHostApplicationsLibraries(
      HostApplication host, Resolution resolution) throws Exception {
    assertThat(runJetcdProgram(host, resolution)).contains(ClientProgram.LAST_WORDS);
  }

  @ParameterizedTest
  @EnumSource(names = {"MAVEN_FIRST", "MAVEN_LAST"})
  void suggestsAMavenExclusionIfJetcdAndTheBridgeAreBothPresent(Resolution resolution)
      throws Exception {
    assertThat(runJetcdProgram(HostApplication.JETCD, resolution))
        .containsOnlyOnce("jetcd and jetcd-over-rondo are both on the class path")
        .contains(
            "<exclusion><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></exclusion>");
  }

  private static String runJetcdProgram(HostApplication host, Resolution resolution)
      throws Exception {
    return run(
            classPaths.of(host, List.of("jetcd-over-rondo"), resolution),
            JetcdProgram.class,
            plain.endpoints().get(0),
            secure.endpoints().get(0),
            certificates.ca().toString())
        .output();
  }

  @Test
  void theShadedClientHasItsNativeTls() throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client-shaded"), Resolution.MAVEN_FIRST);

    ProgramResult programResult = run(classPath, NativeTlsProgram.class);

    assertThat(programResult.output()).contains(ClientProgram.LAST_WORDS);
  }

  @Test
  void theShadedClientSendsItsVersionInTheUserAgent() throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client-shaded"), Resolution.MAVEN_FIRST);

    UserAgents.assertAllBeginWith("", endpoint -> run(classPath, LookupProgram.class, endpoint));
  }

  @Test
  void applicationsThatShareOneGrpcCanBeRedeployed() throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client"), Resolution.MAVEN_FIRST);
    Map<Boolean, List<File>> isOurs =
        classPath.stream()
            .collect(Collectors.partitioningBy(file -> file.getName().startsWith("rondo-")));

    assertRedeploys(isOurs.get(false), isOurs.get(true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rondo-client", "rondo-client-shaded"})
  void applicationsWithTheirOwnGrpcCanBeRedeployed(String client) throws Exception {
    assertRedeploys(
        List.of(),
        classPaths.of(HostApplication.NOTHING_ELSE, List.of(client), Resolution.MAVEN_FIRST));
  }

  private static void assertRedeploys(List<File> shared, List<File> own) throws Exception {
    ProgramResult programResult =
        JavaProgram.run(
            List.of(
                // clears soft references, as a JVM does when memory is short
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-cp",
                programs(),
                RedeployProgram.class.getName(),
                plain.endpoints().get(0),
                join(shared),
                join(own) + File.pathSeparator + programs()));

    assertThat(programResult.output()).contains(ClientProgram.LAST_WORDS);
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("supported")
  void theCompanionWorksWithTheHostApplicationsLibraries(
      HostApplication host, Resolution resolution) throws Exception {
    assertWorks(
        classPaths.of(host, List.of("rondo-client", "rondo-companion-server"), resolution),
        CompanionProgram.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"OLDEST", "NEWEST"})
  void theClientFailsOverWithoutGrpcsInternalReconnectOption(HostApplication host)
      throws Exception {
    List<File> classPath =
        classPaths.of(
            host, List.of("rondo-client", "rondo-companion-server"), Resolution.MAVEN_FIRST);
    classPath.replaceAll(
        file ->
            file.getName().matches("grpc-(api|core)-\\d.*")
                ? withRenamedField("DISABLE_SUBCHANNEL_RECONNECT_KEY", file)
                : file);

    assertWorks(classPath, CompanionProgram.class);
  }

  @ParameterizedTest(name = "{1}, {2}")
  @CsvSource({
    "netty-resolver-dns, io/netty/resolver/dns/DnsNameResolver, http://m0.etcd.test:2379",
    "netty-resolver, io/netty/resolver/HostsFileEntriesProvider, http://m0.etcd.test:2379",
    "netty-codec-dns, io/netty/handler/codec/dns/DefaultDnsQuestion, etcd.test",
  })
  void aMissingClassFailsCallsWithAnErrorThatIncludesTheClassName(
      String library, String missing, String endpoints) throws Exception {
    List<File> classPath =
        classPaths.of(
            HostApplication.NOTHING_ELSE, List.of("rondo-client"), Resolution.MAVEN_FIRST);
    classPath.replaceAll(
        file ->
            file.getName().matches(library + "-\\d.*") ? without(missing + ".class", file) : file);

    ProgramResult programResult = run(classPath, LookupProgram.class, endpoints);

    assertThat(
            programResult
                .output()
                .lines()
                .filter(line -> line.startsWith("INCOMPATIBLE_LIBRARY: ")))
        .hasSize(3)
        .allSatisfy(line -> assertThat(line).contains("NoClassDefFoundError: " + missing));
  }

  @ParameterizedTest
  @EnumSource(
      names = {"OLD_GRPC", "OLD_GRPC_API", "OLD_PROTOBUF", "MIXED_NETTY", "NEW_GRPC_OLD_NETTY"})
  void anOutdatedLibraryIsReportedAsIncompatible(HostApplication host) throws Exception {
    List<File> classPath = classPaths.of(host, List.of("rondo-client"), Resolution.MAVEN_LAST);

    String output = run(classPath, LookupProgram.class, plain.endpoints().get(0)).output();

    assertThat(output)
        .contains("INCOMPATIBLE_LIBRARY: connect: a library is missing or has an incompatible")
        .doesNotContain("Panic!");
  }

  @Test
  void aNativeTransportThatIsTooOldIsNotUsed() throws Exception {
    assertClientWorks(
        classPaths.of(HostApplication.OLD_EPOLL, List.of("rondo-client"), Resolution.MAVEN_LAST));
  }

  private File without(String entry, File jar) {
    try {
      Path copy = Files.copy(jar.toPath(), folder.resolve(jar.getName()));
      try (FileSystem content = FileSystems.newFileSystem(copy)) {
        Files.delete(content.getPath(entry));
      }
      return copy.toFile();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a copy of the jar in which the field and all of its uses have another name. */
  private File withRenamedField(String field, File jar) {
    String other = "_".repeat(field.length()); // the same length keeps the class files valid
    try {
      Path copy = Files.copy(jar.toPath(), folder.resolve(jar.getName()));
      try (FileSystem content = FileSystems.newFileSystem(copy);
          Stream<Path> entries = Files.walk(content.getPath("/"))) {
        for (Path entry : entries.filter(Files::isRegularFile).toList()) {
          String bytes = Files.readString(entry, ISO_8859_1);
          if (bytes.contains(field)) {
            Files.writeString(entry, bytes.replace(field, other), ISO_8859_1);
          }
        }
      }
      return copy.toFile();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the output of the program. */
  private static String assertWorks(List<File> classPath, Class<?> program, String... arguments)
      throws Exception {
    ProgramResult programResult = run(classPath, program, arguments);

    assertThat(programResult.output()).contains(ClientProgram.LAST_WORDS);
    assertThat(programResult.code()).as(programResult.output()).isZero();
    return programResult.output();
  }

  static ProgramResult run(List<File> classPath, Class<?> program, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("-cp"));
    command.add(join(classPath) + File.pathSeparator + programs());
    command.add(program.getName());
    command.addAll(List.of(arguments));
    return JavaProgram.run(command);
  }

  static String join(List<File> classPath) {
    return classPath.stream().map(File::getPath).collect(Collectors.joining(File.pathSeparator));
  }

  static String programs() {
    return JavaProgram.locationOf(ClientProgram.class).toString();
  }

  private static String libraries(List<File> classPath) {
    return classPath.stream()
        .map(file -> LIBRARY.matcher(file.getName()))
        .filter(Matcher::matches)
        .map(library -> library.group(1) + " " + library.group(2))
        .collect(Collectors.toCollection(TreeSet::new))
        .toString();
  }
}
