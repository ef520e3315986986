package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each page of {@code docs/recipes} shows exactly the files that the other tests run. */
class RecipePagesTest {
  private static final Pattern JAVA = Pattern.compile("(?s)```java\\R(.*?)```");

  @Test
  void thePageOfTheRegistryShowsItsProgram() throws IOException {
    assertThat(codeOn("registry.md")).containsExactly(source("main", Registry.class));
  }

  @Test
  void thePageOfTheConfigurationShowsItsProgram() throws IOException {
    assertThat(codeOn("configuration.md")).containsExactly(source("main", LiveConfiguration.class));
  }

  @Test
  void thePageOfTheElectedJobShowsItsProgramAndItsTest() throws IOException {
    assertThat(codeOn("elected-job.md"))
        .containsExactly(source("main", ElectedJob.class), source("test", ElectedJobTest.class));
  }

  private static List<String> codeOn(String page) throws IOException {
    String text = Files.readString(Path.of("../../docs/recipes", page));
    return JAVA.matcher(text).results().map(block -> block.group(1)).toList();
  }

  private static String source(String folder, Class<?> type) throws IOException {
    return Files.readString(
        Path.of("src", folder, "java", type.getName().replace('.', '/') + ".java"));
  }
}
