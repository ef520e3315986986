package dev.rondo.etcd.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.run.CiOnly;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the application on the Spring Cloud page compiles. {@code SpringBootPageTest} runs it
 * as a whole project, which takes too long for the CI build.
 */
@CiOnly
class SpringCloudSampleTest {
  @Test
  void theSampleApplicationInTheManualCompiles(@TempDir Path folder) throws IOException {
    ManualPage page = new ManualPage(Path.of("../../docs/integrations/spring-cloud.md"));

    assertThat(page.compileClasses(folder)).as("the classes of %s", page).containsExactly("Orders");
  }
}
