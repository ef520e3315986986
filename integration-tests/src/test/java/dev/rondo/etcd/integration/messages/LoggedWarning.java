package dev.rondo.etcd.integration.messages;

import java.nio.file.Path;

/**
 * A text that the client can log at the level WARN or ERROR.
 *
 * @param expression the source code from which the log statement gets its text
 * @param text has "…" for each part that is only known at run time, which may be the whole text
 */
record LoggedWarning(Path file, String expression, String text) {
  /** Identifies the log statement without its line number, as in "Calls.java: warning". */
  String statement() {
    return file.getFileName() + ": " + expression;
  }
}
