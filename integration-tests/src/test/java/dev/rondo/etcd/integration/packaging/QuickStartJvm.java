package dev.rondo.etcd.integration.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.examples.QuickStart;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the quick start in its own JVM, with everything on the module path. */
public final class QuickStartJvm {
  private static final String MAIN = "dev.rondo.etcd.examples/" + QuickStart.class.getName();

  /**
   * A jar of the oldest supported libraries. Another jar has the same module name, so no JVM starts
   * with both on the module path.
   */
  private static final String OLD_TCNATIVE = "netty-tcnative-classes-2.0.65.Final.jar";

  private QuickStartJvm() {}

  /**
   * Returns the directory that contains the jar of the example and its runtime dependencies, and
   * nothing else.
   */
  static Path modules() {
    Path example = JavaProgram.locationOf(QuickStart.class);
    if (!Files.isRegularFile(example)) {
      throw new IllegalStateException(
          "the example must be packaged (mvn verify), but is a folder: " + example);
    }
    return example.getParent();
  }

  /**
   * Runs the example to its end. Skips the test with the oldest supported libraries, which do not
   * work as modules.
   */
  public static ProgramResult run(List<String> jvmOptions, List<String> endpoints)
      throws IOException, InterruptedException {
    assumeTrue(Files.notExists(modules().resolve(OLD_TCNATIVE)), "needs newer libraries");
    List<String> arguments = new ArrayList<>(jvmOptions);
    arguments.addAll(List.of("--module-path", modules().toString(), "--module", MAIN));
    arguments.addAll(endpoints);
    return JavaProgram.run(arguments);
  }
}
