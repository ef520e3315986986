package dev.rondo.etcd.companion.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The text file that says which format a directory has, which cluster it belongs to, and how many
 * entries it must have. It is read in all formats, and written in the newest.
 *
 * @param founders the ids of the members with which the cluster was created, in their order
 * @param entries how many were on the disk at the last start or clean stop; 0 in format 1
 */
record IdentityFile(List<Long> founders, long entries) {
  static final String NAME = "companion.properties";
  private static final String FIRST_FORMAT = "1";
  private static final String FORMAT = "3";
  private static final List<String> READABLE_FORMATS = List.of(FIRST_FORMAT, "2", FORMAT);

  void write(Disk disk) throws IOException {
    var ids = founders.stream().map(Long::toHexString).collect(Collectors.joining(","));
    var text =
        """
        # The data of a cluster of Rondo's companion server. Do not edit.
        format=%s
        founders=%s
        entries=%s
        checksum=%s
        """
            .formatted(FORMAT, ids, entries, checksum(ids + " " + entries));
    AtomicFile.write(disk, NAME, out -> out.write(text.getBytes(US_ASCII)));
  }

  static IdentityFile read(Disk disk) throws IOException {
    var properties = new Properties();
    try (var in = disk.read(NAME)) {
      properties.load(in);
    }
    var format = properties.getProperty("format");
    boolean isFirstFormat = FIRST_FORMAT.equals(format);
    if (format != null && !READABLE_FORMATS.contains(format)) {
      throw new IOException(
          "it has storage format "
              + format
              + ", but this version of the companion reads only formats 1 to "
              + FORMAT
              + "; use a newer version of the companion");
    }
    var ids = properties.getProperty("founders", "");
    var entries = properties.getProperty("entries", "");
    var checked = isFirstFormat ? ids : ids + " " + entries;
    if (format == null || !checksum(checked).equals(properties.getProperty("checksum"))) {
      throw new IOException(NAME + " is damaged" + DataDirectory.DAMAGE_ADVICE);
    }
    return new IdentityFile(
        Stream.of(ids.split(",", -1)).map(id -> Long.parseUnsignedLong(id, 16)).toList(),
        isFirstFormat ? 0 : Long.parseLong(entries));
  }

  private static String checksum(String text) {
    var checksum = new CRC32C();
    checksum.update(text.getBytes(US_ASCII));
    return Long.toHexString(checksum.getValue());
  }
}
