package dev.rondo.etcd.integration.packaging;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.program.CompanionMain;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.files.Identity;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.run.CiOnly;
import dev.rondo.etcd.wire.KVGrpc;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the dependencies between modules and packages, and the types in public signatures. */
@CiOnly
class ArchitectureTest {
  private static final String ROOT = "dev.rondo.etcd";
  private static final String ESCAPE_HATCH = ROOT + ".balancer.grpc";
  private static final String WIRE = ROOT + ".wire";

  /** One class of each published module. */
  private static final List<Class<?>> MODULES =
      List.of(
          Etcd.class,
          Bytes.class,
          Connection.class,
          KvClient.class,
          LeaseClient.class,
          ClusterClient.class,
          CoordinationClient.class,
          Identity.class,
          KVGrpc.class);

  private static final Path[] LOCATIONS =
      MODULES.stream().map(JavaProgram::locationOf).toArray(Path[]::new);
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(
              location ->
                  Stream.of(LOCATIONS).anyMatch(shipped -> location.contains(shipped.toString())))
          .importPackages(ROOT);

  /** The packages that may use unstable API of gRPC and Netty. */
  private static final String[] MAY_USE_UNSTABLE_API = {
    ROOT + ".balancer.channel",
    ROOT + ".balancer.connect",
    ROOT + ".balancer.routing",
    ROOT + ".balancer.member",
    ROOT + ".balancer.transport",
    ROOT + ".balancer.credentials",
    ROOT + ".balancer.internal.runtime",
    ESCAPE_HATCH,
    WIRE
  };

  private static final String RUNTIME = ROOT + ".balancer.internal.runtime";

  /** What reads a clock, draws a number, sets a timer or makes a thread. */
  private static final Pattern MACHINE =
      Pattern.compile(
          String.join(
              "|",
              "System\\.(nanoTime|currentTimeMillis)",
              "(Instant|\\w*Date|\\w*Time)\\.now|(Clock|InstantSource)\\.system\\w*",
              "\\w*Random\\.(<init>|current)|Math\\.random|UUID\\.randomUUID",
              "Deadline\\.after|CallOptions\\.withDeadlineAfter",
              "\\w*(ExecutorService|SynchronizationContext)\\.schedule\\w*",
              "CompletableFuture\\.(delayedExecutor|orTimeout|completeOnTimeout)",
              "(Thread|TimeUnit)\\.sleep|ForkJoinPool\\..*|Executors\\..*",
              "(Thread|\\w*PoolExecutor|\\w*EventLoopGroup)\\.<init>"));

  private static final Set<String> MAY_USE_THE_MACHINE =
      Set.of(
          "OutageWait ScheduledExecutorService.schedule", // one that the application gives it
          "SrvLookup Random.<init>", // with a seed from the scheduler
          "EventLoops NioEventLoopGroup.<init>", // sockets have threads of their own
          "SharedEventLoops NioEventLoopGroup.<init>",
          "SharedEventLoops EpollEventLoopGroup.<init>");

  private static final String COMPANION = ROOT + ".companion";

  /** Checked separately, because the companion is on the class path. */
  private static final JavaClasses COMPANION_CLASSES =
      new ClassFileImporter()
          .withImportOption(
              at -> at.contains(JavaProgram.locationOf(CompanionCluster.class).toString()))
          .importPackages(COMPANION);

  @Test
  void theRulesCoverAllClientModules() {
    Set<String> modules =
        ModuleFinder.of(LOCATIONS).findAll().stream()
            .map(module -> module.descriptor().name())
            .collect(Collectors.toSet());

    assertThat(modules)
        .containsExactlyInAnyOrder(
            "dev.rondo.etcd",
            "dev.rondo.etcd.api",
            "dev.rondo.etcd.balancer",
            "dev.rondo.etcd.kv",
            "dev.rondo.etcd.lease",
            "dev.rondo.etcd.cluster",
            "dev.rondo.etcd.coordination",
            "dev.rondo.etcd.files",
            "dev.rondo.etcd.wire");
    assertThat(CLASSES).hasSizeGreaterThan(300);
  }

  @ParameterizedTest
  @CsvSource({
    "api,",
    "wire,",
    "files,",
    "balancer, api files wire",
    "kv, balancer api wire",
    "lease, kv balancer api wire",
    "cluster, balancer api wire",
    "coordination, kv lease balancer api",
    "'', coordination kv lease cluster balancer api"
  })
  void aModuleDependsOnlyOnLowerModules(String module, String below) {
    List<String> known = new ArrayList<>(List.of(module));
    known.addAll(below == null ? List.of() : List.of(below.split(" ", -1)));

    noClasses()
        .that(areOf(module))
        .should()
        .dependOnClassesThat(areOursAndOfNoneOf(known))
        .check(CLASSES);
  }

  private static DescribedPredicate<JavaClass> areOf(String module) {
    return DescribedPredicate.describe(
        "are of module '" + module + "'", type -> module.equals(moduleOf(type)));
  }

  private static DescribedPredicate<JavaClass> areOursAndOfNoneOf(List<String> known) {
    return DescribedPredicate.describe(
        "are Rondo's and of none of the modules " + known,
        type ->
            type.getBaseComponentType().getPackageName().startsWith(ROOT)
                && !known.contains(moduleOf(type.getBaseComponentType())));
  }

  /**
   * Returns the name below the root package, which is empty for the facade. The test bed counts as
   * a module as well.
   */
  private static String moduleOf(JavaClass type) {
    String name = type.getPackageName();
    if (!name.startsWith(ROOT + ".")) {
      return name.equals(ROOT) ? "" : name;
    }
    return name.substring(ROOT.length() + 1).split("\\.", -1)[0];
  }

  /** The compiler enforces the exports for the other modules, which have a module descriptor. */
  @ParameterizedTest
  @ValueSource(strings = {"grpc-naming", "micrometer", "spring-boot-starter"})
  void anIntegrationUsesOnlyPackagesThatAreExportedToAll(String module) {
    Set<String> hidden =
        CLASSES.stream().map(JavaClass::getPackageName).collect(Collectors.toSet());
    hidden.removeAll(exportedToAll());
    hidden.remove(ESCAPE_HATCH);

    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(hidden.toArray(String[]::new))
        .check(
            new ClassFileImporter()
                .importPath(Path.of("../integrations", module, "target/classes")));
  }

  @Test
  void onlyTheSchedulerUsesClocksRandomNumbersTimersOrThreads() {
    noClasses()
        .that()
        .resideOutsideOfPackages(RUNTIME, WIRE)
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe("is of the machine", ArchitectureTest::isOfTheMachine))
        .check(CLASSES);
  }

  private static boolean isOfTheMachine(JavaAccess<?> access) {
    String target = access.getTargetOwner().getSimpleName() + "." + access.getName();
    return MACHINE.matcher(target).matches()
        && !MAY_USE_THE_MACHINE.contains(access.getOriginOwner().getSimpleName() + " " + target);
  }

  @Test
  void onlyTheListedReporterClassesAccessHealthEvidence() {
    String evidence = ".*\\.health\\.(MemberEvidence|LivenessTracker|Confirmations).*";

    assertThat(
            accessesTo(evidence)
                .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "")))
        .containsOnly(
            "AttemptStream",
            "EndpointConnection",
            "InboundTraffic",
            "ProbeSender",
            "MemberProber",
            "QuorumProber",
            "RepeatedProbe",
            "ProbeSchedule");
    assertThat(
            accessesTo(evidence)
                .map(JavaAccess::getTarget)
                .filter(
                    target ->
                        !(target instanceof AccessTarget.MethodCallTarget method
                            && method.getRawReturnType().isEquivalentTo(void.class)))
                .map(AccessTarget::getName))
        .as("what they get back: the time for an upload")
        .containsOnly("uploads");
  }

  private static Stream<JavaAccess<?>> accessesTo(String names) {
    return CLASSES.stream()
        .filter(type -> type.getName().matches(names))
        .flatMap(type -> type.getAccessesToSelf().stream())
        .filter(access -> !access.getOriginOwner().getPackageName().endsWith(".health"));
  }

  @Test
  void theHealthRulesDependOnlyOnValueClasses() {
    String judge = ".*\\.health\\.(Judge|\\w+Rules|LoginTimeouts|Assessment).*";
    String values =
        ".*\\.(MemberEvidence|ConnectionState|Ruling|Liveness|Lag|WantedAction|MemberVerdict|MemberKey|Limits).*";

    classes()
        .that()
        .haveNameMatching(judge)
        .should()
        .onlyAccessClassesThat()
        .haveNameMatching(String.join("|", judge, values, "java\\.(lang|util)\\..*"))
        .check(CLASSES);
  }

  @Test
  void theCompanionDoesNotDependOnTheClient() {
    noClasses()
        .should()
        .dependOnClassesThat(areOursAndOfNoneOf(List.of("companion", "files", "wire")))
        .check(COMPANION_CLASSES);
  }

  @ParameterizedTest
  @CsvSource({
    "error,",
    "text,",
    "storage, error",
    "lease, error storage",
    "membership, error storage",
    "watch, error storage text",
    "consensus, error text",
    "data, consensus",
    "consensus.ratis, consensus error",
    "engine.apply, error storage lease membership",
    "auth, error storage lease",
    "engine, engine.apply error storage lease membership consensus auth",
    "service, error storage membership watch engine engine.apply auth wire",
    "http, error storage engine wire text",
    "activity,",
    "front,",
    "recording, activity",
    "console, activity http",
    "rpc, recording http error watch engine service"
  })
  void aCompanionPackageDependsOnlyOnLowerPackages(String name, String below) {
    List<String> known = new ArrayList<>(List.of(COMPANION + "." + name));
    if (below != null) {
      Stream.of(below.split(" ", -1)).map(one -> COMPANION + "." + one).forEach(known::add);
    }

    noClasses()
        .that()
        .resideInAPackage(COMPANION + "." + name)
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are of the companion and of none of " + known,
                type -> isOfTheCompanion(type.getBaseComponentType(), known)))
        .check(COMPANION_CLASSES);
  }

  private static boolean isOfTheCompanion(JavaClass type, List<String> known) {
    return type.getPackageName().startsWith(COMPANION) && !known.contains(type.getPackageName());
  }

  @Test
  void theCompanionProgramUsesOnlyThePublicCompanionApi() {
    List<String> known =
        List.of(
            COMPANION,
            COMPANION + ".activity",
            COMPANION + ".program",
            COMPANION + ".program.drill");

    noClasses()
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are inside the companion",
                type -> isOfTheCompanion(type.getBaseComponentType(), known)))
        .check(new ClassFileImporter().importPackagesOf(CompanionMain.class));
  }

  @Test
  void onlyOnePackageDependsOnRatis() {
    noClasses()
        .that()
        .resideOutsideOfPackage(COMPANION + ".consensus.ratis")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(COMPANION_CLASSES);
  }

  @Test
  void noPublicCompanionSignatureExposesALibraryType() {
    classes()
        .that()
        .resideInAnyPackage(COMPANION, COMPANION + ".activity")
        .and(areVisible())
        .should(
            showNothingOf("io.grpc", "io.netty", "com.google.protobuf", "org.apache.ratis", WIRE))
        .check(COMPANION_CLASSES);
  }

  @Test
  void noPublicSignatureExposesALibraryType() {
    Set<String> exported = exportedToAll();
    assertThat(exported)
        .containsExactlyInAnyOrder(
            ROOT,
            ROOT + ".api",
            ROOT + ".balancer",
            ROOT + ".balancer.endpoint",
            ROOT + ".balancer.observer",
            ROOT + ".kv",
            ROOT + ".kv.bulk",
            ROOT + ".kv.cache",
            ROOT + ".kv.transact",
            ROOT + ".kv.typed",
            ROOT + ".kv.watch",
            ROOT + ".lease",
            ROOT + ".cluster",
            ROOT + ".cluster.auth",
            ROOT + ".cluster.maintenance",
            ROOT + ".coordination",
            ROOT + ".coordination.registry");

    classes()
        .that()
        .resideInAnyPackage(exported.toArray(String[]::new))
        .and(areVisible())
        .should(
            showNothingOf(
                "io.grpc",
                "io.netty",
                "com.google.protobuf",
                "com.google.common",
                "dev.failsafe",
                "org.pcollections"))
        .check(CLASSES);
  }

  private static Set<String> exportedToAll() {
    return ModuleFinder.of(LOCATIONS).findAll().stream()
        .map(ModuleReference::descriptor)
        .map(ModuleDescriptor::exports)
        .flatMap(Collection::stream)
        .filter(export -> !export.isQualified())
        .map(ModuleDescriptor.Exports::source)
        .filter(name -> !name.equals(ESCAPE_HATCH))
        .collect(Collectors.toSet());
  }

  private static DescribedPredicate<JavaClass> areVisible() {
    return DescribedPredicate.describe("are visible to users", ArchitectureTest::isVisible);
  }

  private static boolean isVisible(JavaClass type) {
    return isVisible(type.getModifiers())
        && type.getEnclosingClass().map(ArchitectureTest::isVisible).orElse(true);
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
  }

  private static ArchCondition<JavaClass> showNothingOf(String... libraries) {
    return new ArchCondition<>("show nothing of " + String.join(", ", libraries)) {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        shownBy(type)
            .filter(
                shown ->
                    Stream.of(libraries)
                        .anyMatch(
                            library ->
                                shown.type().getPackageName().equals(library)
                                    || shown.type().getPackageName().startsWith(library + ".")))
            .map(shown -> shown.by() + " shows " + shown.type().getFullName())
            .forEach(told -> events.add(SimpleConditionEvent.violated(type, told)));
      }
    };
  }

  /** A type in a public signature, and the class or member that shows it. */
  private record Shown(String by, JavaClass type) {}

  private static Stream<Shown> shownBy(JavaClass type) {
    Stream<Shown> header =
        Stream.of(
                type.getSuperclass().stream(),
                type.getInterfaces().stream(),
                type.getTypeParameters().stream())
            .flatMap(types -> types)
            .flatMap(shown -> shown(type.getFullName(), shown));
    Stream<Shown> fields =
        type.getFields().stream()
            .filter(field -> isVisible(field.getModifiers()))
            .flatMap(field -> shown(field.getFullName(), field.getType()));
    Stream<Shown> codeUnits =
        type.getCodeUnits().stream()
            .filter(unit -> isVisible(unit.getModifiers()))
            .flatMap(ArchitectureTest::shownBy);
    return Stream.of(header, fields, codeUnits).flatMap(shown -> shown);
  }

  private static Stream<Shown> shownBy(JavaCodeUnit unit) {
    return Stream.of(
            Stream.of(unit.getReturnType()),
            unit.getParameterTypes().stream(),
            unit.getTypeParameters().stream(),
            unit.getExceptionTypes().stream())
        .flatMap(types -> types)
        .flatMap(shown -> shown(unit.getFullName(), shown));
  }

  private static Stream<Shown> shown(String by, JavaType type) {
    return type.getAllInvolvedRawTypes().stream()
        .map(raw -> new Shown(by, raw.getBaseComponentType()));
  }

  @Test
  void unstableGrpcApisAreUsedOnlyInTheAllowedPackages() {
    classes()
        .that()
        .resideOutsideOfPackages(MAY_USE_UNSTABLE_API)
        .should(useNothingThatMayChange())
        .check(CLASSES);
  }

  /**
   * Finds uses of Netty, which does not promise a stable API, and of API that gRPC marks as
   * unstable.
   */
  private static ArchCondition<JavaClass> useNothingThatMayChange() {
    return new ArchCondition<>("use nothing of gRPC or Netty that may change") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          JavaClass target = dependency.getTargetClass().getBaseComponentType();
          if (isNetty(target) || mayChange(target)) {
            events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
          }
        }
        for (JavaAccess<?> access : type.getAccessesFromSelf()) {
          if (mayChange(access.getTarget())) {
            events.add(SimpleConditionEvent.violated(type, access.getDescription()));
          }
        }
      }
    };
  }

  private static boolean isNetty(JavaClass type) {
    return type.getPackageName().startsWith("io.netty")
        || type.getPackageName().startsWith("io.grpc.netty");
  }

  private static boolean mayChange(JavaClass type) {
    return type.isAnnotatedWith("io.grpc.ExperimentalApi")
        || type.isAnnotatedWith("io.grpc.Internal")
        || type.getEnclosingClass().map(ArchitectureTest::mayChange).orElse(false);
  }

  private static boolean mayChange(AccessTarget target) {
    return target.isAnnotatedWith("io.grpc.ExperimentalApi")
        || target.isAnnotatedWith("io.grpc.Internal");
  }

  @Test
  void theManualListsEveryInternalApiOfGrpcAndNettyThatIsUsed() throws IOException {
    List<String> listed =
        Pattern.compile("(?m)^\\| `(io\\.(?:grpc|netty)\\.[\\w.]+)` \\|")
            .matcher(Files.readString(Path.of("../docs/decisions/library-range.md")))
            .results()
            .map(row -> row.group(1))
            .toList();

    assertThat(
            Stream.concat(CLASSES.stream(), COMPANION_CLASSES.stream())
                .flatMap(ArchitectureTest::internalApiUsedBy)
                .distinct())
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  private static Stream<String> internalApiUsedBy(JavaClass type) {
    Stream<String> types =
        type.getDirectDependenciesFromSelf().stream()
            .map(dependency -> dependency.getTargetClass().getBaseComponentType())
            .filter(ArchitectureTest::isInternal)
            .map(target -> target.getName().replaceFirst("\\$.*", ""));
    Stream<String> members =
        type.getAccessesFromSelf().stream()
            .map(JavaAccess::getTarget)
            .filter(target -> target.isAnnotatedWith("io.grpc.Internal"))
            .map(target -> target.getOwner().getName() + "." + target.getName());
    return Stream.concat(types, members);
  }

  private static boolean isInternal(JavaClass type) {
    return type.getName().matches("io\\.(grpc|netty)\\b.*\\.(internal\\.|Internal).*")
        || type.isAnnotatedWith("io.grpc.Internal");
  }

  @Test
  void noTwoPackagesImportEachOther() {
    SlicesRuleDefinition.slices()
        .matching("(**)")
        .should()
        .beFreeOfCycles()
        .check(CLASSES.that(DescribedPredicate.describe("are ours", type -> !isGenerated(type))));
    SlicesRuleDefinition.slices()
        .matching("(**)")
        .should()
        .beFreeOfCycles()
        .check(COMPANION_CLASSES);
  }

  private static boolean isGenerated(JavaClass type) {
    return type.getPackageName().equals(WIRE);
  }

  @Test
  void everyPackageIsNullMarked() {
    Set<JavaPackage> packages =
        CLASSES.stream()
            .map(JavaClass::getPackage)
            .filter(found -> !found.getName().equals(WIRE) && found.getName().startsWith(ROOT))
            .collect(Collectors.toSet());

    assertThat(packages).hasSizeGreaterThan(8);
    assertThat(packages)
        .allMatch(
            found -> found.isAnnotatedWith(NullMarked.class),
            "marked: " + packages.stream().map(JavaPackage::getName).collect(joining(", ")));
  }

  @Test
  void methodsAnnotatedInternalAreHiddenFromTheJavadoc() throws IOException {
    List<JavaClass> marked =
        CLASSES.stream()
            .filter(
                type ->
                    type.getMethods().stream()
                        .anyMatch(
                            method -> method.isAnnotatedWith(ROOT + ".api.internal.Internal")))
            .toList();

    assertThat(marked)
        .extracting(JavaClass::getSimpleName)
        .contains("Code", "EtcdException", "WatchOptions", "CacheOptions");
    for (JavaClass type : marked) {
      Path sources = Path.of("..", "client-" + moduleOf(type), "src/main/java");
      String file = type.getName().replaceAll("\\$.*", "").replace('.', '/') + ".java";
      String source = Files.readString(sources.resolve(file));
      assertThat(source.replaceAll("@hidden\\s+\\*/\\s+@Internal", "")).doesNotContain("@Internal");
    }
  }
}
