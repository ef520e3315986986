package dev.rondo.etcd.integration.program;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs curl against one endpoint. Bodies are written with single quotes. */
record Curl(String endpoint, List<String> flags) {

  static Curl of(ServerProcess server, String... flags) throws IOException {
    return new Curl(server.endpoints().get(0), List.of(flags));
  }

  /** Returns the body, the version of HTTP and the status, which is 000 without a response. */
  String get(String path, String... more) {
    return Command.end(command(path, more), "").output();
  }

  String post(String path, String body) {
    return Command.end(command(path, "-d", "@-"), body.replace('\'', '"')).output();
  }

  List<String> firstLines(String path, String body, int count) {
    return Command.firstLines(command(path, "-N", "-d", body.replace('\'', '"')), count);
  }

  private List<String> command(String path, String... more) {
    var command =
        new ArrayList<>(
            List.of(
                OutsideProgram.CURL.require(),
                "-q",
                "-s",
                "--noproxy",
                "*",
                "-w",
                " HTTP/%{http_version} %{http_code}"));
    command.addAll(flags);
    command.addAll(List.of(more));
    command.add(endpoint + path);
    return command;
  }
}
