package dev.rondo.etcd.balancer.internal.runtime;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the error message for a {@link LinkageError}. The error itself concerns a single class,
 * but the message lists all incompatible libraries, so that the user can fix the build in one step.
 */
public final class LibraryAdvice {
  private static final String REMEDY =
      "Import dev.rondo:rondo-libraries-bom before other BOMs, and remove any explicit versions of"
          + " these libraries from your build; see Libraries in Rondo's troubleshooting guide";

  private LibraryAdvice() {}

  /** Returns a message for users that says which libraries are incompatible and what to do. */
  public static String of(LinkageError error) {
    Throwable cause = error.getCause(); // set if a class failed to initialize
    return Problems.TEXT
        + ". The error was "
        + error
        + (cause == null || cause instanceof ClassNotFoundException ? "" : " (" + cause + ")");
  }

  /** A lazy holder, so that the class path is searched only once, and only after an error. */
  private static final class Problems {
    static final String TEXT = problems();
  }

  private static String problems() {
    List<Library> denied =
        Stream.of(Library.NETTY, Library.PROTOBUF)
            .filter(each -> !LibraryCheck.passes(each) && UnsafeAccess.isDenied())
            .toList();
    String found =
        Stream.of(Library.values())
            .filter(each -> !denied.contains(each) || !versions(each.jars()).isEmpty())
            .flatMap(each -> problem(each).stream())
            .collect(joining());
    String versions = "a library is missing or has an incompatible version. " + found + REMEDY;
    if (denied.isEmpty()) {
      return versions;
    }
    return UnsafeAccess.advice(denied) + (found.isEmpty() ? "" : ". Also, " + versions);
  }

  private static Optional<String> problem(Library library) {
    List<LibraryJar> jars = library.jars();
    List<LibraryJar> old = jars.stream().filter(jar -> jar.isOlderThan(library.oldest())).toList();
    String need = ": Rondo needs " + library + " " + library.oldest() + " or newer. ";
    if (!old.isEmpty()) {
      String versions = String.join(" and ", versions(old));
      return Optional.of(library + " " + versions + " is too old" + names(old) + need);
    }
    if (versions(jars).size() > 1) {
      return Optional.of(library + " has modules of different versions" + names(jars) + ". ");
    }
    if (versions(jars).isEmpty() && !LibraryCheck.passes(library)) {
      return Optional.of(
          library
              + (jars.isEmpty() ? " may be missing or too old" : " may be too old" + names(jars))
              + need);
    }
    return Optional.empty();
  }

  private static List<String> versions(List<LibraryJar> jars) {
    return jars.stream().flatMap(jar -> jar.version().stream()).distinct().toList();
  }

  private static String names(List<LibraryJar> jars) {
    return jars.stream().map(LibraryJar::name).collect(joining(", ", " (", ")"));
  }
}
