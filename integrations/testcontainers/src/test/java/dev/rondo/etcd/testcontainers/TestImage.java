package dev.rondo.etcd.testcontainers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.condition.OS;
import org.testcontainers.DockerClientFactory;

/**
 * The image of the tests: the one that {@code -Detcd.image} names, or one that is made of the etcd
 * on the PATH. Like the official images, that one has {@code /usr/local/bin/etcd} and no shell.
 */
final class TestImage {
  private static final String GIVEN = System.getProperty("etcd.image", "").strip();
  private static final String REPOSITORY = "localhost/rondo-etcd";
  private static final Pattern LIBRARY = Pattern.compile("/\\S+(?= \\(0x)");

  private TestImage() {}

  /** Returns what this machine lacks to run the image. */
  static Optional<String> missing() {
    if (!DockerClientFactory.instance().isDockerAvailable()) {
      return Optional.of("a container engine (Debian: docker.io)");
    }
    if (GIVEN.isEmpty() && !(OS.LINUX.isCurrentOs() && OutsideProgram.ETCD.find().isPresent())) {
      return Optional.of("etcd on Linux (Debian: etcd-server), or -Detcd.image");
    }
    return Optional.empty();
  }

  static String name() {
    if (!GIVEN.isEmpty()) {
      return GIVEN;
    }
    String etcd = OutsideProgram.ETCD.require();
    String version = Command.run(etcd, "--version").lines().findFirst().orElseThrow();
    return built(version.substring(version.lastIndexOf(' ') + 1), etcd, "/usr/local/bin/etcd");
  }

  /** Returns an image that has a program, but no etcd. */
  static String withoutEtcd() {
    return built("missing", "/bin/true", "/true");
  }

  private static synchronized String built(String tag, String program, String place) {
    DockerClient engine = DockerClientFactory.instance().client();
    try {
      engine.inspectImageCmd(REPOSITORY + ":" + tag).exec();
    } catch (NotFoundException absent) {
      engine
          .buildImageCmd(context(tag, program, place).toFile())
          .withTags(Set.of(REPOSITORY + ":" + tag))
          .start()
          .awaitImageId();
    }
    return REPOSITORY + ":" + tag;
  }

  /** Returns a folder with the program, its shared libraries and a Dockerfile without a base. */
  private static Path context(String tag, String program, String place) {
    Path folder = Path.of("target", "images", tag).toAbsolutePath();
    String libraries = Command.end(List.of("ldd", program), "").output(); // none if it is static
    try {
      copy(program, Path.of(folder + "/files" + place));
      for (String library : LIBRARY.matcher(libraries).results().map(MatchResult::group).toList()) {
        copy(library, Path.of(folder + "/files" + library));
      }
      Files.writeString(folder.resolve("Dockerfile"), "FROM scratch\nCOPY files /\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return folder;
  }

  private static void copy(String file, Path target) throws IOException {
    Files.createDirectories(target.getParent());
    Files.copy(Path.of(file), target, StandardCopyOption.REPLACE_EXISTING);
  }
}
