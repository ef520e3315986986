package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.FileText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file.
 *
 * @param label the label after BEGIN
 * @param content the decoded content
 * @param isOldEncryption whether the block is encrypted in OpenSSL's old format, which has headers
 *     of its own
 * @param hasEscapedLineEnds whether the block has a backslash and an n in place of line ends
 */
@SuppressWarnings("ArrayRecordComponent") // blocks are never compared
record PemBlock(String label, byte[] content, boolean isOldEncryption, boolean hasEscapedLineEnds) {
  /** The third group is missing if the block has no end. */
  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN ([^-]+)-----(.*?)(?:-----END (\\1)-----|-----|\\z)", Pattern.DOTALL);

  /** Messages show labels. If the dashes after a label are missing, the key follows it directly. */
  private static final Pattern LABEL = Pattern.compile(".{1,40}");

  /**
   * Returns all blocks. Ignores the text between them.
   *
   * @throws IllegalArgumentException if a block has a damaged first line or no end, for example
   *     because the file is still being written
   */
  static List<PemBlock> all(Path file, byte[] content) {
    List<PemBlock> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(new String(content, FileText.charset(content)));
    while (matcher.find()) {
      String label = matcher.group(1);
      if (!LABEL.matcher(label).matches()) {
        throw new IllegalArgumentException(
            file
                + " must hold whole PEM blocks, but a BEGIN line does not end with a label and -----");
      }
      if (matcher.group(3) == null) {
        throw new IllegalArgumentException(
            file
                + " must hold whole PEM blocks, but a block has no END line (BEGIN "
                + label
                + ")");
      }
      String body = matcher.group(2);
      blocks.add(
          new PemBlock(label, decoded(body), body.contains("Proc-Type:"), body.contains("\\n")));
    }
    return blocks;
  }

  /** Refuses a block that was copied from JSON or from a variable together with its escapes. */
  void requireRealLineEnds(Path file) {
    if (hasEscapedLineEnds) {
      throw new IllegalArgumentException(
          file
              + " must hold PEM with real line ends, but has the two characters \\n in their place"
              + " (printf '%b' converts them)");
    }
  }

  /** Returns whether {@code content} starts like DER, the binary form that PEM blocks encode. */
  static boolean isDer(byte[] content) {
    return content.length > 0 && content[0] == 0x30; // the tag of a sequence
  }

  /** Returns an empty array for invalid Base64, which the parser of the content then reports. */
  private static byte[] decoded(String body) {
    try {
      return Base64.getMimeDecoder().decode(body);
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }

  /** Does not show the content. */
  @Override
  public String toString() {
    return "PemBlock[" + label + "]";
  }
}
