package dev.rondo.etcd.integration.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.run.CiOnly;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code of the page about Kotlin with Kotlin's compiler, and runs it. */
class KotlinTest {
  private static final Path PAGE = Path.of("../docs/integrations/kotlin.md");

  /** The names of the page's table that its program does not use. */
  private static final String OTHER_NAMES =
      """
      fun number(bytes: Bytes): Long = bytes.decode(Codec.int64())
      fun young(key: String): Compare = Compare.version(key).hasRelation(Compare.Relation.LESS, 3)
      """;

  @TempDir private static Path folder;
  private static KotlinProgram program;

  @BeforeAll
  static void compileThePageWithoutWarnings() throws Exception {
    String source = KotlinProgram.sourceOf(new ManualPage(PAGE));
    assertThat(source).doesNotContain("`", "*");

    program =
        KotlinProgram.compile(
            folder,
            Files.writeString(folder.resolve("Shop.kt"), source + OTHER_NAMES),
            Path.of("src/test/resources/kotlin/Cancellations.kt"));
  }

  @Test
  @CiOnly
  void theDocumentedKotlinCodeCompiles() {
    assertThat(folder.resolve("ShopKt.class")).as("the compiled code of %s", PAGE).exists();
  }

  @Test
  @FullRun.BeforeRelease
  void aCancelledCoroutineLeaksNothingWithTheDocumentedForms() throws Exception {
    assertThat(program.run("CancellationsKt"))
        .containsSubsequence(
            "await().use: 1 holders",
            "withLockAsync: released after a late cancellation",
            "withLockAsync: released after a cancellation in the queue",
            "withLockAsync: held during the clean-up of cancelled work, and then released",
            "withLockAsync: released before the exception of the work arrives",
            "withLockAsync: a lost lock fails with GUARD_FAILED",
            "withLockAsync: wrote 7",
            "asFlow: the watch is closed by a cancellation",
            "8 handles were closed at their end",
            "8 handles were closed by a cancellation")
        .noneMatch(line -> line.contains("stopped waiting"));
  }

  @Test
  @FullRun.BeforeRelease
  void theDocumentedKotlinProgramRuns() throws Exception {
    assertThat(program.run("ShopKt"))
        .containsSubsequence(
            "shop/state has 4 bytes",
            "shop/logo has 3 bytes",
            "shop/owner has 2 bytes",
            "shop/address has 20 bytes");
  }
}
