package dev.rondo.etcd.companion.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The text file that says which format a directory has, and which cluster it belongs to. */
final class IdentityFile {
  static final String NAME = "companion.properties";
  private static final String FORMAT = "1";

  private IdentityFile() {}

  static void write(Disk disk, List<Long> founders) throws IOException {
    var ids = founders.stream().map(Long::toHexString).collect(Collectors.joining(","));
    var text =
        """
        # The data of a cluster of Rondo's companion server. Do not edit.
        format=%s
        founders=%s
        checksum=%s
        """
            .formatted(FORMAT, ids, checksum(ids));
    AtomicFile.write(disk, NAME, out -> out.write(text.getBytes(US_ASCII)));
  }

  /** Returns the ids of the members with which the cluster was created, in their order. */
  static List<Long> read(Disk disk) throws IOException {
    var properties = new Properties();
    try (var in = disk.read(NAME)) {
      properties.load(in);
    }
    var format = properties.getProperty("format");
    if (format != null && !format.equals(FORMAT)) {
      throw new IOException(
          "it has format " + format + ", and this version of the companion reads format " + FORMAT);
    }
    var ids = properties.getProperty("founders", "");
    if (format == null || !checksum(ids).equals(properties.getProperty("checksum"))) {
      throw new IOException(NAME + " is damaged");
    }
    return Stream.of(ids.split(",", -1)).map(id -> Long.parseUnsignedLong(id, 16)).toList();
  }

  private static String checksum(String text) {
    var checksum = new CRC32C();
    checksum.update(text.getBytes(US_ASCII));
    return Long.toHexString(checksum.getValue());
  }
}
