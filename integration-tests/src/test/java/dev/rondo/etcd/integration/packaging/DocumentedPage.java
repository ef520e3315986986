package dev.rondo.etcd.integration.packaging;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.testing.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Examples that share their imports: those of one page of the manual, or all of the Javadoc.
 *
 * @param imports whole statements
 */
record DocumentedPage(String name, List<String> imports, List<DocumentedExample> examples) {
  private static final Path ROOT = Path.of("..");

  /**
   * The pages whose examples are fragments, and folders of such pages. A page of whole programs has
   * a test of its own, as {@link ReadmeTest} is for {@code getting-started.md}.
   */
  private static final List<String> MANUAL = List.of("docs/guide", "docs/production.md");

  private static final Pattern IN_PAGE = Pattern.compile("```java\\R(.*?)```", Pattern.DOTALL);
  private static final Pattern IMPORTS =
      Pattern.compile("<summary>Imports for this page</summary>(.*?)</details>", Pattern.DOTALL);
  private static final Pattern IN_JAVADOC =
      Pattern.compile("<pre>\\{@code\\R(.*?)\\R *\\* *}</pre>", Pattern.DOTALL);
  private static final Pattern ADDRESS = Pattern.compile("\"http://10\\.0\\.0\\.(\\d):2379\"");

  /** Returns the pages of the manual, and the Javadoc, of the project in {@code root}. */
  static List<DocumentedPage> all(Path root) throws IOException {
    return Stream.concat(manualIn(root).stream(), Stream.of(javadoc(root))).toList();
  }

  /** Returns whether {@link #manual} includes the page at this absolute path. */
  static boolean isInManual(Path page) {
    return MANUAL.stream()
        .anyMatch(path -> page.startsWith(ROOT.resolve(path).toAbsolutePath().normalize()));
  }

  static List<DocumentedPage> manual() throws IOException {
    return manualIn(ROOT);
  }

  private static List<DocumentedPage> manualIn(Path root) throws IOException {
    List<DocumentedPage> pages = new ArrayList<>();
    for (String path : MANUAL) {
      for (Path file : files(root.resolve(path), ".md")) {
        String text = Files.readString(file);
        String imports = IMPORTS.matcher(text).results().map(m -> m.group(1)).collect(joining());
        pages.add(
            new DocumentedPage(
                file.getFileName().toString(),
                importsIn(imports),
                examples(file, IN_PAGE, IMPORTS.matcher(text).replaceAll(""))));
      }
    }
    return pages;
  }

  private static DocumentedPage javadoc(Path root) throws IOException {
    List<Path> modules;
    try (Stream<Path> all = Files.list(root)) {
      modules = all.filter(each -> isClientModule(each.getFileName())).sorted().toList();
    }
    List<DocumentedExample> examples = new ArrayList<>();
    for (Path module : modules) {
      for (Path file : files(module.resolve("src/main/java"), ".java")) {
        for (DocumentedExample each : examples(file, IN_JAVADOC, Files.readString(file))) {
          String code = each.code().replaceAll("(?m)^ *\\* ?(import static .*)?", "");
          examples.add(new DocumentedExample(each.name(), code));
        }
      }
    }
    return new DocumentedPage("Javadoc", importsIn(JAVADOC_IMPORTS), examples)
        .only(example -> !example.needsOwnSetup());
  }

  private static boolean isClientModule(Path name) {
    return name.toString().matches("client(-(?!testing|shaded|wire).*)?");
  }

  static List<Path> files(Path path, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      return files.filter(each -> each.toString().endsWith(ending)).sorted().toList();
    }
  }

  private static List<DocumentedExample> examples(Path file, Pattern form, String text) {
    List<String> codes = form.matcher(text).results().map(found -> found.group(1)).toList();
    return IntStream.range(0, codes.size())
        .mapToObj(i -> new DocumentedExample(file.getFileName() + " " + (i + 1), codes.get(i)))
        .filter(example -> !example.isWholeFile())
        .toList();
  }

  static List<String> importsIn(String text) {
    return text.lines().filter(line -> line.startsWith("import ")).toList();
  }

  /** Returns this page with only some examples, and without the imports that only others use. */
  DocumentedPage only(Predicate<DocumentedExample> condition) {
    List<DocumentedExample> kept = examples.stream().filter(condition).toList();
    Predicate<String> isUsed =
        statement ->
            statement.endsWith("*;") || kept.stream().anyMatch(each -> each.uses(statement));
    return new DocumentedPage(name, imports.stream().filter(isUsed).toList(), kept);
  }

  /** Returns the name of the {@link ExampleProgram} that {@link #compile} makes of this page. */
  String className() {
    return ExampleProgram.class.getPackageName() + "." + simpleClassName();
  }

  private String simpleClassName() {
    return "ExamplesOf_" + name.replaceAll("\\W", "_");
  }

  /** Compiles a class for each page into {@code folder}, with no imports but those of the page. */
  static void compile(List<DocumentedPage> pages, Path folder, List<String> endpoints)
      throws IOException {
    Path password = Files.writeString(folder.resolve("password"), "secret\n");
    for (DocumentedPage page : pages) {
      String source =
          ADDRESS
              .matcher(DocumentedExample.withShow(page.source()))
              .replaceAll(found -> '"' + endpoints.get(Integer.parseInt(found.group(1)) - 1) + '"')
              .replace("/run/secrets/etcd-password", password.toString());
      new ManualPage(Path.of(page.name())).compile(source, page.simpleClassName(), folder);
    }
  }

  private String source() {
    return CLASS.formatted(
        simpleClassName(),
        String.join("\n", imports),
        examples.stream().map(DocumentedPage::member).collect(joining("\n")));
  }

  /** Returns an example as a method, or as an initializer that adds it to those that are run. */
  private static String member(DocumentedExample example) {
    if (example.isMethod()) {
      return example.code();
    }
    String code = example.code().replaceAll("(?m)^static ", "");
    if (example.needsOwnSetup()) {
      return "{ Example compiledOnly = () -> {\n%s\n}; }".formatted(code);
    }
    String body = code.contains("hasNext()") ? "awhile(() -> {\n" + code + "\n});" : code;
    return "{ examples.put(\"%s\", () -> {\n%s\n}); }".formatted(example.name(), body);
  }

  @Override
  public String toString() {
    return name;
  }

  /** Its variables and its method are for the examples that are compiled here and run elsewhere. */
  private static final String CLASS =
      """
      package dev.rondo.etcd.integration.packaging;

      %2$s

      final class %1$s extends ExampleProgram {
        java.nio.file.Path ca, certificate, privateKey, directory;
        char[] password;
        String proxyUrl, caPem, certificatePem, keyPem;
        java.util.Map<String, String> translation;
        dev.rondo.etcd.balancer.ConnectionBuilder<dev.rondo.etcd.Etcd> builder;
        dev.rondo.etcd.cluster.Member old;
        java.net.URI peerUrl;

        void startServer(dev.rondo.etcd.cluster.MemberAdded added) {}

        reactor.core.publisher.Mono<String> writeReport(dev.rondo.etcd.coordination.HeldLock held) {
          return reactor.core.publisher.Mono.empty();
        }

        %1$s(java.util.List<String> endpoints, dev.rondo.etcd.Etcd etcd) {
          super(endpoints, etcd);
        }

        %1$s(java.util.List<String> endpoints, dev.rondo.etcd.Etcd etcd, String name, Runnable step) {
          super(endpoints, etcd, name, step);
        }

      %3$s
      }
      """;

  private static final String JAVADOC_IMPORTS =
      """
      import static dev.rondo.etcd.kv.Compare.*;
      import static dev.rondo.etcd.kv.Op.*;
      import dev.rondo.etcd.*;
      import dev.rondo.etcd.api.*;
      import dev.rondo.etcd.balancer.*;
      import dev.rondo.etcd.balancer.endpoint.*;
      import dev.rondo.etcd.balancer.observer.*;
      import dev.rondo.etcd.coordination.*;
      import dev.rondo.etcd.coordination.registry.*;
      import dev.rondo.etcd.kv.*;
      import dev.rondo.etcd.kv.cache.*;
      import dev.rondo.etcd.kv.transact.*;
      import dev.rondo.etcd.kv.watch.*;
      import dev.rondo.etcd.lease.*;
      import java.nio.file.Path;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;
      import java.util.function.*;
      """;
}
