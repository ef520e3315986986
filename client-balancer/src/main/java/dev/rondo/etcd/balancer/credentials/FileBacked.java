package dev.rondo.etcd.balancer.credentials;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * A value that was parsed from files, and can be reloaded when the files change.
 *
 * @param files the files to read
 * @param parser creates the value from the contents of the files, which it gets in the order of
 *     {@code files}. If a file is invalid, it throws an {@link IllegalArgumentException} whose
 *     message includes the file name.
 * @param contents the bytes of each file, which are kept to detect changes. Modification times and
 *     sizes are not sufficient, for example if a whole directory is replaced.
 * @param value the parsed value
 */
public record FileBacked<T>(
    List<Path> files, Function<List<byte[]>, T> parser, List<byte[]> contents, T value) {
  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or is invalid
   */
  public static <T> FileBacked<T> read(List<Path> files, Function<List<byte[]>, T> parser) {
    List<byte[]> contents = contents(files);
    return new FileBacked<>(files, parser, contents, parser.apply(contents));
  }

  /** Returns a value that comes from no file, and therefore never changes. */
  public static <T> FileBacked<T> fixed(T value) {
    return read(List.of(), contents -> value);
  }

  /**
   * Reads the files again. Returns this object if nothing has changed.
   *
   * @throws IllegalArgumentException if a file cannot be read or is invalid
   */
  FileBacked<T> reload() {
    List<byte[]> now = contents(files);
    return Arrays.deepEquals(now.toArray(), contents.toArray())
        ? this
        : new FileBacked<>(files, parser, now, parser.apply(now));
  }

  private static List<byte[]> contents(List<Path> files) {
    List<byte[]> contents = new ArrayList<>();
    for (Path file : files) {
      try {
        contents.add(Files.readAllBytes(file));
      } catch (IOException e) {
        throw new IllegalArgumentException(
            file
                + " cannot be read: "
                + e.getClass().getSimpleName()
                + ". Check the path and the file's permissions",
            e);
      }
    }
    return contents;
  }

  /** Omits the value, which may be secret. */
  @Override
  public String toString() {
    return "FileBacked" + files;
  }
}
