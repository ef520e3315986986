package dev.rondo.etcd.integration.packaging;

import java.util.regex.Pattern;

/**
 * An example of the manual or the Javadoc.
 *
 * @param name its file, and its number there
 */
record DocumentedExample(String name, String code) {
  /**
   * Examples that need TLS, a proxy, real etcd or other libraries, change members, use
   * authentication, or start servers of their own.
   */
  private static final Pattern OWN_SETUP =
      Pattern.compile(
          "https://|Tls|fromEnvironment|httpProxy|MemberSync(?!\\.DEFAULT)|GrpcTuning"
              + "|ClusterClient|cluster\\.|addLearner|AuthClient|\\.auth\\(\\)"
              + "|\\.user\\(|Companion|\\b(Streamed)?Snapshot\\b");

  private static final Pattern METHOD = Pattern.compile("^[A-Z]\\S* \\w+\\(.*\\) \\{$");
  private static final Pattern STRING_OR_COMMENT = Pattern.compile("\"(\\\\.|[^\"\\\\])*\"|//.*");

  /** Returns whether the cluster and the variables of an {@link ExampleProgram} are not enough. */
  boolean needsOwnSetup() {
    return OWN_SETUP.matcher(code).find();
  }

  boolean isMethod() {
    return METHOD.matcher(code.lines().findFirst().orElseThrow()).matches();
  }

  /** Returns whether this is a complete source file, which needs a test of its own. */
  boolean isWholeFile() {
    return code.startsWith("import ");
  }

  /** Returns whether {@code source} has the same code, however its lines are broken. */
  boolean isPartOf(String source) {
    return withShow(source).replaceAll("\\s", "").contains(withShow(code).replaceAll("\\s", ""));
  }

  /** Replaces printing with a method {@code show}, through which a test sees the output. */
  static String withShow(String code) {
    return code.replace("System.out.println(", "show(")
        .replace("System.out::println", "this::show");
  }

  /** Returns whether the code has the name that an import statement brings in. */
  boolean uses(String statement) {
    String name = statement.substring(statement.lastIndexOf('.') + 1, statement.indexOf(';'));
    return Pattern.compile("(?<![.\\w])" + Pattern.quote(name) + "\\b")
        .matcher(STRING_OR_COMMENT.matcher(code).replaceAll(""))
        .find();
  }
}
