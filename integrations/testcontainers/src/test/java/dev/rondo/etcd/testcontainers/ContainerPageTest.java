package dev.rondo.etcd.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page shows two tests of this package, as they read in the project of a user. */
class ContainerPageTest {
  private static final ManualPage PAGE = new ManualPage(Path.of("../../docs/guide/testing.md"));
  private static final Pattern OWN_IMPORT =
      Pattern.compile("import dev\\.rondo\\.etcd\\.testcontainers\\.(\\w+);\\R");

  @Test
  void theSnippetsMatchTheExampleTests() throws IOException {
    assertThat(snippets())
        .map(snippet -> OWN_IMPORT.matcher(snippet).replaceAll(""))
        .containsExactly(forUsers(OrdersTest.class), forUsers(OrdersFailoverTest.class));
  }

  @Test
  void theSnippetsImportTheContainerClassesThatTheyUse() {
    assertThat(snippets())
        .map(snippet -> OWN_IMPORT.matcher(snippet).results().map(name -> name.group(1)).toList())
        .containsExactly(
            List.of("EtcdContainer"), List.of("EtcdContainer", "EtcdContainerCluster"));
  }

  private static List<String> snippets() {
    return PAGE.blocks("java").stream().filter(block -> block.contains("@Container")).toList();
  }

  private static String forUsers(Class<?> test) throws IOException {
    return Files.readString(Path.of("src/test/java", test.getName().replace('.', '/') + ".java"))
        .replaceAll("(?m)^(package .*|import .*\\.Slow;|@Slow|@NeedsEngine)\\R+", "")
        .replace("TestImage.name()", "\"gcr.io/etcd-development/etcd:v3.5.21\"");
  }
}
