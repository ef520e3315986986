package dev.rondo.etcd.integration.release;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Takes the owner's steps of RELEASING.md in clones, with a throw-away key and example values. */
final class ReleaseOwner implements AutoCloseable {
  static final String URL = "https://example.org/rondo";
  static final String VERSION = "9.8.7";
  static final String BUNDLE = "target/central-publishing/central-bundle.zip";

  private static final String PASSPHRASE = "thrown away";

  private final Path home;

  ReleaseOwner(Path home) throws IOException, InterruptedException {
    OutsideProgram.GPG.require();
    this.home = home;
    withKey(Terminal.in(home))
        .run(
            """
            mkdir -m 700 "$GNUPGHOME"
            gpg --batch --passphrase "$MAVEN_GPG_PASSPHRASE" --quick-generate-key test@example.org ed25519
            """);
  }

  /** Returns {@code terminal} with this owner's key as the only one. */
  Terminal withKey(Terminal terminal) {
    return terminal
        .with("GNUPGHOME", home.resolve("gnupg").toString())
        .with("MAVEN_GPG_PASSPHRASE", PASSPHRASE);
  }

  /**
   * Returns a new clone that is ready for {@code mvn -Prelease}, and that knows no other portal.
   */
  Terminal prepare(String name, PortalStandIn portal) throws IOException, InterruptedException {
    Terminal clone = withKey(Terminal.inCloneAt(home.resolve(name)));
    Path pom = clone.folder().resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst("(<rondo.repository.url>)[^<]*", "$1" + URL)
            .replaceFirst("(<rondo.developer.name>)[^<]*", "$1Test")
            .replaceFirst("(<rondo.developer.email>)[^<]*", "$1test@example.org"));
    clone.run(".ci/set-version " + VERSION);
    clone.run("echo -DcentralBaseUrl=" + portal.url() + " >>.mvn/maven.config");
    // The bills of materials hash each library eight times, which takes minutes without the
    // optimizing compiler.
    return clone.with("MAVEN_OPTS", "-XX:TieredStopAtLevel=4");
  }

  @Override
  public void close() {
    Command.run("gpgconf", "--homedir", home.resolve("gnupg").toString(), "--kill", "all");
  }
}
