package dev.rondo.etcd.integration.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Finds the expressions that turn a {@link Duration} into text with its own {@code toString}. */
final class RawDurationScanner extends TreePathScanner<@Nullable Void, @Nullable Void> {
  /** The methods that print their arguments, apart from the static methods of {@code String}. */
  private static final Set<String> PRINTING_METHODS =
      Set.of(
          "append",
          "formatted",
          "print",
          "printf",
          "println",
          "trace",
          "debug",
          "info",
          "warn",
          "error",
          "log");

  /** Some libraries of the integrations are missing here, which must not end the type check. */
  private static final List<String> OPTIONS = List.of("-proc:none", "-XDshould-stop.ifError=FLOW");

  private final Trees trees;
  private final List<String> found = new ArrayList<>();

  private RawDurationScanner(Trees trees) {
    this.trees = trees;
  }

  /** Returns each such expression with the name of its file, as in {@code Foo.java: timeout}. */
  static List<String> findIn(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units =
          files.getJavaFileObjectsFromPaths(
              sources.stream().filter(file -> !file.endsWith("module-info.java")).toList());
      var task = (JavacTask) compiler.getTask(null, files, ignored -> {}, OPTIONS, null, units);
      Iterable<? extends CompilationUnitTree> parsed = task.parse();
      var unused = task.analyze();
      RawDurationScanner scanner = new RawDurationScanner(Trees.instance(task));
      parsed.forEach(source -> scanner.scan(source, null));
      return scanner.found;
    }
  }

  @Override
  public @Nullable Void visitBinary(BinaryTree operation, @Nullable Void unused) {
    if (operation.getKind() == Tree.Kind.PLUS) {
      check(operation.getLeftOperand());
      check(operation.getRightOperand());
    }
    return super.visitBinary(operation, null);
  }

  @Override
  public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
    if (call.getMethodSelect() instanceof MemberSelectTree method) {
      if (method.getIdentifier().contentEquals("toString")) {
        check(method.getExpression());
      } else if (method.getExpression().toString().equals("String")
          || PRINTING_METHODS.contains(method.getIdentifier().toString())) {
        call.getArguments().forEach(this::check);
      }
    }
    return super.visitMethodInvocation(call, null);
  }

  private void check(Tree expression) {
    if (isOrHoldsDuration(trees.getTypeMirror(new TreePath(getCurrentPath(), expression)))) {
      Path file = Path.of(getCurrentPath().getCompilationUnit().getSourceFile().getName());
      found.add(file.getFileName() + ": " + expression);
    }
  }

  private static boolean isOrHoldsDuration(@Nullable TypeMirror type) {
    return type instanceof DeclaredType declared
        && (declared.asElement().toString().equals(Duration.class.getName())
            || declared.getTypeArguments().stream()
                .anyMatch(RawDurationScanner::isOrHoldsDuration));
  }
}
