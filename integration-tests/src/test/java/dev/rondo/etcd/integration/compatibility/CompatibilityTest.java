package dev.rondo.etcd.integration.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that programs written for the released versions still compile and run, as far as signatures
 * tell.
 */
@CiOnly
class CompatibilityTest {
  private static final Path TODAY = Path.of("..");

  /** Incompatibilities that are intended: each as this test names it, " # " and the reason. */
  private static final Path INTENDED = TODAY.resolve(".ci/intended-incompatibilities");

  /** Matches names in the rows of a table. */
  private static final Pattern CLOSED_TYPE = Pattern.compile("`([A-Z][\\w.]*)`(?=.*\\|\n)");

  @TempDir private Path folder;

  /** Returns the types in the table of those that never grow. */
  private static Set<String> closedTypes() throws IOException {
    String page = Files.readString(TODAY.resolve("docs/decisions/api-evolution.md"));
    String section = page.split("\n## Types that never grow\n", -1)[1].split("\n## ", -1)[0];
    return CLOSED_TYPE
        .matcher(section)
        .results()
        .map(name -> name.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  void thePublicApiHasNoUnintendedBreakingChanges() throws IOException {
    Set<String> intended = intended();

    Set<String> found = new TreeSet<>();
    for (ReleasedVersion released : ReleasedVersion.all()) {
      found.addAll(
          Incompatibilities.between(
              PublicClasses.directories(released.root()),
              PublicClasses.directories(TODAY),
              closedTypes()));
    }

    assertThat(found.stream().filter(one -> !intended.contains(one)))
        .as("changes that break programs; CONTRIBUTING.md says what to do")
        .isEmpty();
    assertThat(intended.stream().filter(one -> !found.contains(one)))
        .as("lines of %s that match nothing any more", INTENDED.getFileName())
        .isEmpty();
  }

  private static Set<String> intended() throws IOException {
    List<String> lines =
        Files.readAllLines(INTENDED).stream().filter(line -> !line.startsWith("#")).toList();
    assertThat(lines).as("lines with a reason").allMatch(line -> line.contains(" # "));
    return lines.stream().map(line -> line.replaceFirst(" # .+", "")).collect(Collectors.toSet());
  }

  @Test
  void everyReleasedModuleIsStillInTheBom() throws IOException {
    for (ReleasedVersion released : ReleasedVersion.all()) {
      assertThat(PublicClasses.modules(TODAY)).containsAll(PublicClasses.modules(released.root()));
    }
  }

  @Test
  void reportsEachKindOfIncompatibleChange() throws IOException {
    Path before =
        compile(
            "before",
            """
            public void removed(int count, String... names) {}
            public Collection<String> narrowed() { return List.of(); }
            public List<String> retyped() { return List.of(); }
            public void read() throws IOException {}
            public static class Removed { public void member() {} }
            public record Result(int count, String name) {}
            public enum State { OPEN, CLOSED }
            public enum Order { UP, DOWN }
            public interface Listener { void changed(); }
            public sealed interface Change { record Put() implements Change {} }
            """);
    Path after =
        compile(
            "after",
            """
            public List<String> narrowed() { return List.of(); }
            public List<Integer> retyped() { return List.of(); }
            public void read() throws FileNotFoundException {}
            public record Result(int count, String title) {}
            public enum State { OPEN }
            public enum Order { UP, DOWN, NONE }
            public interface Listener { void changed(); void closed(); }
            public sealed interface Change {
              record Put() implements Change {}
              record Delete() implements Change {}
            }
            """);

    assertThat(
            Incompatibilities.between(List.of(before), List.of(after), Set.of("Order", "Change")))
        .containsExactly(
            "api.Api.Change: now permits api.Api$Change$Delete",
            "api.Api.Listener.closed(): method added to interface",
            "api.Api.Order.NONE: enum constant added",
            "api.Api.Removed: class removed",
            "api.Api.Result.name(): method removed",
            "api.Api.State.CLOSED: field removed",
            "api.Api.narrowed(): method return type changed",
            "api.Api.read(): method no longer throws checked exception",
            "api.Api.read(): method now throws checked exception",
            "api.Api.removed(int, String[]): method removed",
            "api.Api.retyped(): method return type generics changed");
  }

  @Test
  void compatibleAdditionsAreNotReported() throws IOException {
    Path before =
        compile(
            "before",
            """
            public record Result(int count) {}
            public enum State { OPEN }
            public sealed interface Handle { void close(); }
            abstract static non-sealed class Hidden implements Handle {}
            public interface Listener { void changed(); }
            """);
    Path after =
        compile(
            "after",
            """
            public void added() {}
            public record Result(int count, String name) {
              public Result(int count) { this(count, ""); }
            }
            public enum State { NEW, OPEN }
            public sealed interface Handle { void close(); void renew(); }
            abstract static non-sealed class Hidden implements Handle {}
            public interface Listener { void changed(); default void closed() {} }
            public static class Added {}
            """);

    assertThat(Incompatibilities.between(List.of(before), List.of(after), Set.of())).isEmpty();
  }

  @Test
  void changesToPackagePrivateMembersAreNotReported() throws IOException {
    Path before = compile("before", "int field; Api(int count) {} void method() {} class Inner {}");
    Path after = compile("after", "Api(long count) {}");

    assertThat(Incompatibilities.between(List.of(before), List.of(after), Set.of())).isEmpty();
  }

  /**
   * Compiles a module whose exported package has the class {@code Api} with these members. Another
   * package has a class that is in no other version.
   */
  private Path compile(String version, String members) throws IOException {
    Path sources = Files.createDirectories(folder.resolve(version));
    Files.writeString(sources.resolve("module-info.java"), "module api { exports api; }");
    Files.writeString(
        sources.resolve("Api.java"),
        "package api; import java.io.*; import java.util.*; public class Api {" + members + "}");
    Files.writeString(
        sources.resolve(version + ".java"), "package internal; public class " + version + " {}");
    Path classes = sources.resolve("classes");
    List<String> arguments = new ArrayList<>(List.of("-d", classes.toString()));
    for (String name : List.of("module-info", "Api", version)) {
      arguments.add(sources.resolve(name + ".java").toString());
    }
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertThat(code).isZero();
    return classes;
  }
}
