package dev.rondo.etcd.integration.classpath;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Merges jars, as the build of an application may. */
final class FatJar {
  private FatJar() {}

  /** Returns one jar with the files of all. Of files with the same name, the first one stays. */
  static File of(List<File> jars, Path target) throws IOException {
    Set<String> names = new HashSet<>();
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (File jar : jars) {
        try (ZipFile source = new ZipFile(jar)) {
          for (ZipEntry entry : Collections.list(source.entries())) {
            if (names.add(entry.getName())) {
              out.putNextEntry(new ZipEntry(entry.getName()));
              try (InputStream content = source.getInputStream(entry)) {
                content.transferTo(out);
              }
            }
          }
        }
      }
    }
    return target.toFile();
  }
}
