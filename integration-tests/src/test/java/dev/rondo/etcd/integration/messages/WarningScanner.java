package dev.rondo.etcd.integration.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds the warnings in the client's source code. It recognizes log statements by method name, so
 * it may find too many, but does not depend on the logging library.
 */
final class WarningScanner extends TreeScanner<@Nullable Void, @Nullable Void> {
  /** The methods of SLF4J, Commons Logging and the JDK's loggers that can log a warning. */
  private static final Set<String> LOG_METHODS =
      Set.of(
          "warn",
          "warning",
          "error",
          "severe",
          "fatal",
          "atWarn",
          "atError",
          "atLevel",
          "makeLoggingEventBuilder");

  private static final List<String> UNKNOWN = List.of("…");

  private final Path file;
  private final List<LoggedWarning> found;

  /** The possible texts of each variable, by its latest declaration in this file. */
  private final Map<String, List<String>> variables = new HashMap<>();

  private WarningScanner(Path file, List<LoggedWarning> found) {
    this.file = file;
    this.found = found;
  }

  static List<LoggedWarning> findAll() throws IOException {
    List<LoggedWarning> found = new ArrayList<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var sources = files.getJavaFileObjectsFromPaths(ClientSources.files());
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      for (CompilationUnitTree source : task.parse()) {
        new WarningScanner(Path.of(source.getSourceFile().getName()), found).scan(source, null);
      }
    }
    return found;
  }

  @Override
  public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
    Tree value = variable.getInitializer();
    variables.put(variable.getName().toString(), value == null ? UNKNOWN : textsOf(value));
    return super.visitVariable(variable, null);
  }

  @Override
  public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
    String target = call.getMethodSelect().toString();
    String method = target.substring(target.lastIndexOf('.') + 1);
    List<? extends Tree> arguments = call.getArguments();
    if (target.equals("FailureLog.warn")) {
      add(arguments.get(1), textsOf(arguments.get(1)));
    } else if (method.equals("reportUnhandledEnd")) {
      add(arguments.get(2), textsOf(arguments.get(2)));
    } else if (arguments.isEmpty()) {
      if (LOG_METHODS.contains(method)) {
        add(call, UNKNOWN);
      }
    } else if (LOG_METHODS.contains(method)
        || method.equals("log") // with a level as its first argument
        || target.matches("warnings\\.(add|accept)")) { // the Spring Boot starter logs these later
      Tree format = arguments.get(0);
      add(format, fillIn(format, arguments.subList(1, arguments.size())));
    }
    return super.visitMethodInvocation(call, null);
  }

  @Override
  public @Nullable Void visitMemberReference(MemberReferenceTree method, @Nullable Void unused) {
    if (LOG_METHODS.contains(method.getName().toString())) {
      add(method, UNKNOWN);
    }
    return super.visitMemberReference(method, null);
  }

  /** A {@code SerialExecutor} logs its name and "failed" when a task throws an exception. */
  @Override
  public @Nullable Void visitNewClass(NewClassTree call, @Nullable Void unused) {
    if (call.getIdentifier().toString().equals("SerialExecutor")
        && call.getArguments().size() >= 2) {
      Tree name = call.getArguments().get(1);
      add(name, combine(textsOf(name), List.of(" failed"), String::concat));
    }
    return super.visitNewClass(call, null);
  }

  private void add(Tree expression, List<String> texts) {
    for (String text : texts) {
      found.add(new LoggedWarning(file, expression.toString(), text.replaceAll("…+", "…")));
    }
  }

  /** Returns each text that an expression can have. */
  private List<String> textsOf(Tree expression) {
    if (expression instanceof LiteralTree literal && literal.getValue() instanceof String text) {
      return List.of(text);
    }
    if (expression instanceof IdentifierTree variable) {
      return variables.getOrDefault(variable.getName().toString(), UNKNOWN);
    }
    if (expression instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
      return combine(textsOf(sum.getLeftOperand()), textsOf(sum.getRightOperand()), String::concat);
    }
    if (expression instanceof ConditionalExpressionTree choice) {
      return Stream.of(choice.getTrueExpression(), choice.getFalseExpression())
          .flatMap(branch -> textsOf(branch).stream())
          .toList();
    }
    if (expression instanceof MethodInvocationTree call
        && call.getMethodSelect() instanceof MemberSelectTree method
        && method.getIdentifier().contentEquals("formatted")) {
      return fillIn(method.getExpression(), call.getArguments());
    }
    return UNKNOWN;
  }

  /** Replaces the placeholders of SLF4J or {@code String.formatted} with the arguments' texts. */
  private List<String> fillIn(Tree format, List<? extends Tree> arguments) {
    List<String> texts = textsOf(format);
    for (Tree argument : arguments) {
      texts =
          combine(
              texts,
              textsOf(argument),
              (text, value) -> text.replaceFirst("\\{}|%[sd]", Matcher.quoteReplacement(value)));
    }
    return texts;
  }

  private static List<String> combine(
      List<String> firsts, List<String> seconds, BinaryOperator<String> join) {
    return firsts.stream()
        .flatMap(first -> seconds.stream().map(second -> join.apply(first, second)))
        .distinct()
        .toList();
  }
}
