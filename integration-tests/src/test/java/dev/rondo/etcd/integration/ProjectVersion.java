package dev.rondo.etcd.integration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The version of this build. */
public final class ProjectVersion {
  public static final String VALUE = read();

  private ProjectVersion() {}

  private static String read() {
    try {
      String pom = Files.readString(Path.of("../pom.xml"));
      return Pattern.compile("<version>(.*?)<")
          .matcher(pom)
          .results()
          .findFirst()
          .orElseThrow()
          .group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
