package dev.rondo.etcd.files;

import java.nio.file.Path;

/**
 * Where certificates or a key come from: a file, or text that the application has passed. Error
 * messages use it to name the input and to give advice that fits.
 *
 * @param name the path of the file, or a description of the text such as "the key of identityPem"
 */
record PemSource(String name, boolean isFile) {
  static PemSource of(Path file) {
    return new PemSource(file.toString(), true);
  }

  static PemSource text(String name) {
    return new PemSource(name, false);
  }

  String copyAgain() {
    return isFile ? "Copy or export the file again" : "Copy or export the text again";
  }

  /** Returns the advice for input that has no block of the expected kind. */
  String passInstead(String adviceForFile) {
    return isFile
        ? adviceForFile
        : "Check that this argument is the right PEM text, and not a path";
  }

  String identityMethod() {
    return isFile ? "identity(...)" : "identityPem(...)";
  }

  @Override
  public String toString() {
    return name;
  }
}
