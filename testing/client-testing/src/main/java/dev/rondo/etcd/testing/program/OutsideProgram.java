package dev.rondo.etcd.testing.program;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.MissingPrerequisite;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The programs that tests use beyond the JDK, Maven and a shell's basic tools. A test that asks for
 * one which is not installed is skipped. Do not ask in a static initializer, where that is an
 * error.
 *
 * <p>The variable {@code RONDO_PROGRAMS} replaces the directories that are searched. {@code
 * .ci/try-readme} uses it to hide all programs.
 */
public enum OutsideProgram {
  CHROMIUM("Debian: chromium"),
  CURL("Debian: curl"),
  DNSMASQ("Debian: dnsmasq-base"),
  ETCD("Debian: etcd-server; or -Detcd.bin=/path/to/etcd"),
  ETCDCTL("Debian: etcd-client"),
  GIT("Debian: git"),
  GO("https://go.dev/dl"),
  GPG("Debian: gnupg"),
  GRADLE("8.2 or newer"),
  HAPROXY("Debian: haproxy"),
  IP("Debian: iproute2"),
  IPTABLES("Debian: iptables"),
  LOCALEDEF("Debian: libc-bin"),
  MOUNT("Debian: mount"),
  NGINX("Debian: nginx-light"),
  OPENSSL("Debian: openssl"),
  PROMTOOL("Debian: prometheus"),
  PYTHON3("Debian: python3"),
  STRACE("Debian: strace"),
  TINYPROXY("Debian: tinyproxy-bin"),
  UNSHARE("Debian: util-linux");

  private final String source;

  OutsideProgram(String source) {
    this.source = source;
  }

  /** Returns the executable, if it is installed. */
  public Optional<Path> find() {
    return Stream.of(directories().split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, fileName()))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Returns the path of the executable.
   *
   * @throws MissingPrerequisite if it is not installed
   */
  public String require() {
    return find()
        .orElseThrow(() -> new MissingPrerequisite(fileName() + " (" + source + ")"))
        .toString();
  }

  /** Runs the program as {@link Command#run} does, or skips the test. */
  public String run(String... arguments) {
    return Command.run(Stream.concat(Stream.of(require()), Stream.of(arguments)).toList());
  }

  private String fileName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Debian keeps servers in a directory that only root has on the PATH. */
  private static String directories() {
    String usual = System.getenv("PATH") + File.pathSeparator + "/usr/sbin";
    return System.getenv().getOrDefault("RONDO_PROGRAMS", usual);
  }
}
