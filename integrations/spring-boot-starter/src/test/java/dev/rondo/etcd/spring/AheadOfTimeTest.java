package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.context.aot.AbstractAotProcessor;

/** Runs an application that was processed ahead of time, with other settings than the build had. */
@FullRun.BeforeRelease
class AheadOfTimeTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @TempDir private Path folder;

  @Test
  void anImportThatIsSetOnlyAtRunTimeReceivesUpdates() throws Exception {
    build();

    assertThat(run("--" + Shop.IMPORT, "--change=5").output()).contains("the limit is 5");
  }

  @Test
  void anImportNeedsNoEtcdInTheBuildAndCanBeTurnedOffAfterIt() throws Exception {
    store.put("shop/limits.max", 5);
    build("--" + Shop.IMPORT);

    assertThat(run("--" + Shop.IMPORT, "--rondo.etcd.config.enabled=false").output())
        .contains("the limit is 10");
  }

  private void build(String... arguments) throws IOException {
    var settings =
        AbstractAotProcessor.Settings.builder()
            .sourceOutput(folder.resolve("sources"))
            .resourceOutput(folder.resolve("resources"))
            .classOutput(folder.resolve("classes"))
            .groupId("example")
            .artifactId("shop")
            .build();
    try (TcpProxy proxy = store.newProxy()) {
      String[] all =
          Stream.concat(
                  Stream.of(arguments), Stream.of("--rondo.etcd.endpoints=" + proxy.authority()))
              .toArray(String[]::new);
      new SpringApplicationAotProcessor(BuiltShop.class, settings, all).process();
      assertThat(proxy.accepted()).isZero();
    }
    List<String> options =
        new ArrayList<>(
            List.of("-proc:none", "-cp", classPath(), "-d", "" + folder.resolve("classes")));
    try (Stream<Path> files = Files.walk(folder.resolve("sources"))) {
      files.filter(Files::isRegularFile).map(Path::toString).forEach(options::add);
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, options.toArray(String[]::new)))
        .isZero();
  }

  private ProgramResult run(String... arguments) throws IOException, InterruptedException {
    List<String> all =
        new ArrayList<>(
            List.of("-Dspring.aot.enabled=true", "-cp", classPath(), BuiltShop.class.getName()));
    all.add("--rondo.etcd.endpoints=" + store.endpoints().get(0));
    all.addAll(List.of(arguments));
    return JavaProgram.run(all);
  }

  private String classPath() {
    return folder.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path");
  }
}
