package dev.rondo.etcd.integration.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files of a ZIP archive: a release's bundle, or a jar in it. */
final class Bundle {
  private final Map<String, byte[]> files = new TreeMap<>();

  private Bundle() {}

  static Bundle of(byte[] zip) throws IOException {
    Bundle bundle = new Bundle();
    try (ZipInputStream entries = new ZipInputStream(new ByteArrayInputStream(zip))) {
      for (ZipEntry each = entries.getNextEntry(); each != null; each = entries.getNextEntry()) {
        if (!each.isDirectory()) {
          bundle.files.put(each.getName(), entries.readAllBytes());
        }
      }
    }
    return bundle;
  }

  Set<String> names() {
    return files.keySet();
  }

  byte[] bytes(String name) {
    return Objects.requireNonNull(files.get(name), name);
  }

  String text(String name) {
    return new String(bytes(name), UTF_8);
  }

  /** Unpacks all files. The folder of a release's bundle is a Maven repository then. */
  Path unpack(Path folder) throws IOException {
    for (String name : names()) {
      Files.createDirectories(folder.resolve(name).getParent());
      Files.write(folder.resolve(name), bytes(name));
    }
    return folder;
  }
}
