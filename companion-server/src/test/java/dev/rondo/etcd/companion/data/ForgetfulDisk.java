package dev.rondo.etcd.companion.data;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A disk in memory that shows what a power cut would leave. Like Windows, it refuses to rename,
 * replace or delete a file that is open.
 */
public final class ForgetfulDisk implements Disk {
  private static final class StoredFile {
    final ByteArrayOutputStream written = new ByteArrayOutputStream();
    byte[] forced = {};
    int users;
  }

  // All guarded by this.
  private final Map<String, StoredFile> files = new TreeMap<>();
  private Map<String, StoredFile> forcedNames = Map.of();
  private int forces;
  private boolean isOff;
  private Predicate<String> isFull = name -> false;
  private Predicate<String> ignoresForce = name -> false;
  private Runnable changed = () -> {};

  /** Makes writes to these files fail half way. */
  public synchronized void fillUp(Predicate<String> names) {
    isFull = names;
  }

  /** Makes all forces fail from now on. */
  public synchronized void switchOff() {
    isOff = true;
  }

  /** Ignores forces of these files, as if the code lacked them. The directory's name is a dot. */
  synchronized void ignoreForces(Predicate<String> names) {
    ignoresForce = names;
  }

  synchronized void afterEachChange(Runnable listener) {
    changed = listener;
  }

  synchronized int forces() {
    return forces;
  }

  /** Returns a disk with nothing but what was forced. */
  public synchronized ForgetfulDisk afterPowerCut() {
    return copy(forcedNames, file -> file.forced);
  }

  /** Returns a disk that by chance also has some of the names and bytes that were not forced. */
  synchronized ForgetfulDisk afterPowerCut(Random random) {
    var names = new TreeMap<>(forcedNames);
    names.keySet().removeIf(name -> !files.containsKey(name) && random.nextBoolean());
    files.forEach(
        (name, file) -> names.compute(name, (any, old) -> random.nextBoolean() ? file : old));
    return copy(names, file -> torn(file, random));
  }

  private static byte[] torn(StoredFile file, Random random) {
    int safe = file.forced.length;
    if (file.written.size() <= safe) {
      return file.forced;
    }
    var bytes =
        Arrays.copyOf(file.written.toByteArray(), random.nextInt(safe, file.written.size() + 1));
    int hole = random.nextInt(safe, bytes.length + 1);
    Arrays.fill(bytes, hole, random.nextInt(hole, bytes.length + 1), (byte) 0);
    return bytes;
  }

  private static ForgetfulDisk copy(
      Map<String, StoredFile> names, Function<StoredFile, byte[]> contents) {
    var disk = new ForgetfulDisk();
    names.forEach((name, file) -> disk.put(name, contents.apply(file)));
    return disk;
  }

  /** Stores a file for good. */
  synchronized void put(String name, byte[] bytes) {
    var file = new StoredFile();
    file.written.writeBytes(bytes);
    file.forced = bytes;
    files.put(name, file);
    forcedNames = Map.copyOf(files);
  }

  synchronized byte[] bytes(String name) throws IOException {
    return find(name).written.toByteArray();
  }

  private StoredFile find(String name) throws IOException {
    var file = files.get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }

  @Override
  public synchronized List<String> names() {
    return List.copyOf(files.keySet());
  }

  @Override
  public synchronized long size(String name) throws IOException {
    return find(name).written.size();
  }

  @Override
  public synchronized InputStream read(String name) throws IOException {
    var file = find(name);
    file.users++;
    return new ByteArrayInputStream(bytes(name)) {
      @Override
      public void close() {
        release(file);
      }
    };
  }

  @Override
  public synchronized OpenFile write(String name, long length) {
    var file = files.computeIfAbsent(name, any -> new StoredFile());
    var before = file.written.toByteArray();
    file.written.reset();
    file.written.write(before, 0, (int) length);
    file.users++;
    changed.run();
    return new OpenFile() {
      @Override
      public void write(byte[] bytes, int offset, int count) throws IOException {
        append(name, bytes, offset, count);
      }

      @Override
      public void force() throws IOException {
        forceBy(name, () -> file.forced = file.written.toByteArray());
      }

      @Override
      public void close() {
        release(file);
      }
    };
  }

  private synchronized void append(String name, byte[] bytes, int offset, int count)
      throws IOException {
    find(name).written.write(bytes, offset, isFull.test(name) ? count / 2 : count);
    changed.run();
    if (isFull.test(name)) {
      throw new IOException("No space left on device");
    }
  }

  private synchronized void forceBy(String name, Runnable force) throws IOException {
    if (isOff) {
      throw new IOException("the power is off");
    }
    forces++;
    if (!ignoresForce.test(name)) {
      force.run();
    }
    changed.run();
  }

  private synchronized void release(StoredFile file) {
    file.users--;
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    var file = find(from);
    remove(from);
    remove(to);
    files.put(to, file);
    changed.run();
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    remove(name);
    changed.run();
  }

  private void remove(String name) throws IOException {
    if (files.containsKey(name) && find(name).users > 0) {
      throw new IOException(name + " is open");
    }
    files.remove(name);
  }

  @Override
  public void forceNames() throws IOException {
    forceBy(".", () -> forcedNames = Map.copyOf(files));
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "forgetful";
  }
}
