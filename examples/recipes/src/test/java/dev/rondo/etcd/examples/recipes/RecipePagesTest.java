package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each page of {@code docs/recipes} shows exactly the files that the other tests run. */
class RecipePagesTest {
  @Test
  void thePageOfTheConfigurationShowsItsProgram() throws IOException {
    assertThat(codeOn("configuration.md")).containsExactly(source("main", LiveConfiguration.class));
  }

  @Test
  void thePageOfTheElectedJobShowsItsProgramAndItsTest() throws IOException {
    assertThat(codeOn("elected-job.md"))
        .containsExactly(source("main", ElectedJob.class), source("test", ElectedJobTest.class));
  }

  @Test
  void thePageOfTheWorkQueueShowsItsProgram() throws IOException {
    assertThat(codeOn("work-queue.md")).containsExactly(source("main", WorkQueue.class));
  }

  @Test
  void thePageOfTheShardsShowsItsProgram() throws IOException {
    assertThat(codeOn("shards.md")).containsExactly(source("main", Shards.class));
  }

  @Test
  void thePageOfTheSpaceUsageShowsItsProgram() throws IOException {
    assertThat(codeOn("space-usage.md")).containsExactly(source("main", SpaceUsage.class));
  }

  @Test
  void thePageOfTheMirrorShowsItsProgram() throws IOException {
    assertThat(codeOn("mirror.md")).containsExactly(source("main", Mirror.class));
  }

  private static List<String> codeOn(String page) {
    return new ManualPage(Path.of("../../docs/recipes", page)).blocks("java");
  }

  private static String source(String folder, Class<?> type) throws IOException {
    return Files.readString(
        Path.of("src", folder, "java", type.getName().replace('.', '/') + ".java"));
  }
}
