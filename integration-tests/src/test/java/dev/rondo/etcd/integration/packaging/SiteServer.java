package dev.rondo.etcd.integration.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.nio.file.Path;

/** Serves the site from a subdirectory of a host, as GitHub Pages does. */
final class SiteServer implements AutoCloseable {
  private final Process process;
  private final String url;

  SiteServer(Path site) throws IOException {
    String python = OutsideProgram.PYTHON3.require();
    process =
        new ProcessBuilder(python, "-u", "-m", "http.server", "--bind", "127.0.0.1", "0")
            .directory(site.resolve("..").toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String greeting = process.inputReader(UTF_8).readLine();
    url = greeting.replaceAll(".*\\((http.*)\\).*", "$1") + site.getFileName() + "/";
  }

  String url() {
    return url;
  }

  @Override
  public void close() {
    process.destroy();
  }
}
