package dev.rondo.etcd.integration.messages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The source files of the client, the jetcd bridge and the integrations. */
final class ClientSources {
  private static final Path ROOT = Path.of("..");

  private ClientSources() {}

  static List<Path> files() throws IOException {
    List<Path> modules = new ArrayList<>();
    addModules(ROOT, "{client,client-*,jetcd-over-rondo}", modules);
    addModules(ROOT.resolve("integrations"), "*", modules);

    List<Path> files = new ArrayList<>();
    for (Path module : modules) {
      Path sources = module.resolve("src/main/java");
      if (Files.isDirectory(sources)) {
        try (Stream<Path> all = Files.walk(sources)) {
          all.filter(file -> file.toString().endsWith(".java")).sorted().forEach(files::add);
        }
      }
    }
    return files;
  }

  private static void addModules(Path parent, String glob, List<Path> modules) throws IOException {
    try (var found = Files.newDirectoryStream(parent, glob)) {
      found.forEach(modules::add);
    }
  }
}
