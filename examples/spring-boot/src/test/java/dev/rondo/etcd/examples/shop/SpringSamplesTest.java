package dev.rondo.etcd.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the code samples of the Spring Boot pages compile. {@code SpringBootPageTest} runs
 * them as whole projects, which takes too long for the CI build.
 */
@CiOnly
class SpringSamplesTest {
  private static final Path EXAMPLE = Path.of("src/main/java/dev/rondo/etcd/examples/shop");

  @TempDir private Path folder;

  @Test
  void theClassesOfTheSpringBootPageCompile() throws IOException {
    ManualPage page = page("spring-boot.md");

    assertThat(page.compileClasses(folder))
        .as("the classes of %s", page)
        .containsExactly("Shop", "ShopTest");
  }

  @Test
  void theBeanMethodForASecondClientCompiles() throws IOException {
    ManualPage page = page("spring-boot.md");
    String source =
        """
        import dev.rondo.etcd.Etcd;
        import org.springframework.context.annotation.Bean;

        class Clients { %s }
        """
            .formatted(page.block("java", "@Bean"));

    page.compile(source, "Clients", folder);

    assertThat(folder.resolve("Clients.class")).exists();
  }

  @Test
  void theSamplesAboutConfigurationArePartOfTheExampleApplication() throws IOException {
    ManualPage page = page("spring-boot-configuration.md");
    String source =
        Files.readString(EXAMPLE.resolve("Limits.java"))
            + Files.readString(EXAMPLE.resolve("Orders.java"));

    assertThat(source)
        .as("the source of the samples of %s", page)
        .containsIgnoringWhitespaces(page.blocks("java").toArray(String[]::new));
  }

  private static ManualPage page(String name) {
    return new ManualPage(Path.of("../../docs/integrations", name));
  }
}
