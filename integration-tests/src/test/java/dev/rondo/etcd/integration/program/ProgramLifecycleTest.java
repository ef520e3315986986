package dev.rondo.etcd.integration.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the program starts, refuses to start, and ends. */
@Timeout(300)
@FullRun.BeforeRelease
class ProgramLifecycleTest {
  @TempDir private Path folder;

  @Test
  void threeMembersPrintOnlyTheBannerExitCleanlyOnSignalsAndKeepTheirData() throws Exception {
    String[] flags = {"--members", "3", "--data-dir", folder.toString()};
    try (var server = ServerProcess.start(flags)) {
      assertThat(Curl.of(server).post("/v3/kv/put", "{'key':'YQ=='}")).endsWith("200");

      server.signal("TERM");

      assertThat(server.exitCode()).isZero();
      assertThat(server.output().lines())
          .hasSize(8)
          .first()
          .asString()
          .endsWith("Use etcd in production.");
      assertThat(server.endpoints()).hasSize(3);
      assertThat(server.banner("data")).isEqualTo("kept in " + folder);
      assertThat(server.banner("access"))
          .startsWith("this machine only; --listen-client-urls=http://0.0.0.0:");
    }
    // A build in the background passes on that SIGINT is ignored. Perl undoes that on any Unix.
    var interruptible =
        ServerProcess.java(ServerProcess.JAR, "perl", "-e", "$SIG{INT} = 'DEFAULT'; exec @ARGV");
    try (var server = new ServerProcess(interruptible, flags)) {
      assertThat(Curl.of(server).post("/v3/kv/range", "{'key':'YQ=='}"))
          .contains("\"count\":\"1\"");

      server.signal("INT");

      assertThat(server.exitCode()).isZero();
    }
  }

  @Test
  void theLauncherCreatesItsClassArchiveOnceAndReportsAnEtcdVersion() throws Exception {
    var etcd = Files.createSymbolicLink(folder.resolve("etcd"), ServerProcess.LAUNCHER);
    var loaded = folder.resolve("loaded.log");
    var launcher =
        List.of(
            "env",
            "XDG_CACHE_HOME=" + folder,
            "JAVA_OPTS=-Xlog:class+load:file=" + loaded,
            etcd.toString());

    assertThat(lastWords(0, launcher, "-version")).startsWith("etcd Version: 3.5.16\n");
    var written = Files.getLastModifiedTime(folder.resolve("rondo"));
    assertThat(lastWords(0, launcher, "--help")).containsPattern("(?m)^ +--unsafe-no-fsync ");

    assertThat(Files.getLastModifiedTime(folder.resolve("rondo"))).isEqualTo(written);
    assertThat(Files.readAllLines(loaded))
        .anyMatch(line -> line.contains("CompanionMain source: shared objects file"));
    Files.delete(etcd); // JUnit warns of links that lead out of its folder
  }

  @Test
  void reportsAnUnknownFlag() throws Exception {
    assertThat(lastWords(2, ServerProcess.java(ServerProcess.JAR), "--member=3"))
        .startsWith("error: unknown flag --member\n--help lists the flags.");
  }

  @Test
  void reportsAPortThatIsInUse() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var address = "127.0.0.1:" + taken.getLocalPort();

      assertThat(
              lastWords(
                  1,
                  ServerProcess.java(ServerProcess.JAR),
                  "--listen-client-urls=http://" + address,
                  "--max-wals=1"))
          .contains(
              "--max-wals is ignored",
              "error: cannot listen on "
                  + address
                  + ": Address already in use"
                  + "; free the port, or choose another address or port (0 means any free "
                  + "port)");
    }
  }

  @Test
  void reportsAnUnwritableDataDirectory() throws Exception {
    var jar = Files.copy(ServerProcess.JAR, folder.resolve("server.jar"));
    var data = Files.createDirectory(folder.resolve("data"));
    Command.run("chmod", "a+rx", folder.toString(), jar.toString());
    Command.run("chmod", "555", data.toString());
    // Root may write anywhere.
    var java =
        Files.isWritable(data)
            ? ServerProcess.java(jar, "setpriv", "--reuid=65534")
            : ServerProcess.java(jar);

    assertThat(lastWords(1, java, "--data-dir=" + data))
        .contains(data.toString())
        .containsIgnoringCase("permission");
  }

  @Test
  void exitsWhenTheHeapIsExhausted() throws Exception {
    var java = ServerProcess.java(ServerProcess.JAR, "env", "JDK_JAVA_OPTIONS=-Xmx64m");
    try (var server = new ServerProcess(java, "--quota-backend-bytes=8000000000")) {
      fill(server);

      assertThat(server.exitCode()).isEqualTo(3);
      assertThat(server.output()).containsPattern("error: .*the JVM is out of memory.* -Xmx");
    }
  }

  /** A limit on the size of files fails writes as a full disk does, and needs no privileges. */
  @Test
  void exitsWhenADiskWriteFails() throws Exception {
    var java =
        ServerProcess.java(ServerProcess.JAR, "bash", "-c", "ulimit -f 6000; exec \"$@\"", "-");
    try (var server = new ServerProcess(java, "--data-dir=" + folder, "--snapshot-count=10")) {
      fill(server);

      assertThat(server.exitCode()).isEqualTo(3);
      assertThat(server.output()).containsPattern("error: .*File too large");
    }
  }

  private static void fill(ServerProcess server) throws IOException {
    var curl = Curl.of(server);
    var put = "{'key':'YQ==','value':'" + "A".repeat(1_000_000) + "'}";
    for (int i = 0; i < 200 && server.isAlive(); i++) {
      curl.post("/v3/kv/put", put);
    }
  }

  /** Returns the output of a run that ends by itself, without a stack trace. */
  private static String lastWords(int exitCode, List<String> command, String... flags)
      throws Exception {
    try (var server = new ServerProcess(command, flags)) {
      assertThat(server.exitCode()).as(server.output()).isEqualTo(exitCode);
      assertThat(server.output()).doesNotContain("\tat ");
      return server.output();
    }
  }
}
