package dev.rondo.etcd.testing.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Standard output and standard error of a quiet run, in a file for each test class. A JVM has one
 * such stream, because libraries keep the one that they find.
 */
public final class TestLog extends OutputStream {
  static final TestLog OF_THIS_JVM = new TestLog();

  private static final int LONGEST_EXCERPT = 64 * 1024;

  private final PrintStream stream = new PrintStream(this, true, UTF_8);
  private @Nullable Path file; // guarded by this; null unless the run is quiet
  private OutputStream output = OutputStream.nullOutputStream(); // guarded by this

  private TestLog() {}

  /** Returns where a program that a test starts should log: where the test does. */
  public static Redirect ofPrograms() {
    synchronized (OF_THIS_JVM) {
      Path file = OF_THIS_JVM.file;
      return file == null ? Redirect.INHERIT : Redirect.appendTo(file.toFile());
    }
  }

  /** Writes all further output of this JVM to a new file. */
  synchronized void switchTo(Path next) {
    try {
      output.close();
      Files.createDirectories(next.toAbsolutePath().getParent());
      Files.deleteIfExists(next);
      output = new FileOutputStream(next.toFile(), true); // programs append to it as well
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    file = next.toAbsolutePath();
    System.setOut(stream);
    System.setErr(stream);
  }

  synchronized long size() {
    return file == null ? 0 : file.toFile().length();
  }

  /** Returns the name of the file and what it has from this position on, or the end of that. */
  synchronized String since(long position) {
    if (file == null || size() <= position) {
      return "";
    }
    try (InputStream log = new FileInputStream(file.toFile())) {
      log.skipNBytes(Math.max(position, size() - LONGEST_EXCERPT));
      return "Its log, from %s:%n%s"
          .formatted(file, new String(log.readNBytes(LONGEST_EXCERPT), UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void write(int oneByte) throws IOException {
    output.write(oneByte);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    output.write(bytes, offset, length);
  }
}
