package dev.rondo.etcd.files;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file.
 *
 * <p>The JDK's {@code CertificateFactory} cannot be left to find the blocks. It fails on a key next
 * to the certificates, and in JDK 25 it reads a block whose BEGIN line is commented out.
 *
 * @param label the label after BEGIN
 * @param content the decoded content
 * @param isOldEncryption whether the block is encrypted in OpenSSL's legacy format, which has a
 *     {@code Proc-Type} header
 * @param hasEscapedLineEnds whether the block has the two characters {@code \n} in place of line
 *     breaks
 */
@SuppressWarnings("ArrayRecordComponent") // blocks are never compared
record PemBlock(String label, byte[] content, boolean isOldEncryption, boolean hasEscapedLineEnds) {
  /** Describes a file without the expected block, in an error message that ends with "but has". */
  static final String NONE = "none (-----BEGIN must start a line)";

  /**
   * Matches a block that starts its line, or directly follows the previous block. A block that is
   * commented out therefore does not match. The groups are the label, the body, and the label of
   * the END line. The third group is null if the block has no matching END line.
   */
  private static final Pattern BLOCK =
      Pattern.compile(
          "(?:^|\\G)[\\h\\uFEFF]*-----BEGIN ([^-]+)-----(.*?)(?:-----END (\\1)-----|-----|\\z)",
          Pattern.DOTALL | Pattern.MULTILINE);

  /**
   * Limits a label to one short line, because error messages include labels. If the dashes after a
   * label are missing, the key material would be taken for part of the label, and must not end up
   * in a message.
   */
  private static final Pattern LABEL = Pattern.compile(".{1,40}");

  /**
   * Returns all blocks in a file or text. Ignores the text between the blocks.
   *
   * @throws IllegalArgumentException if the file is not UTF-8, or if a block has a damaged BEGIN
   *     line or no END line, for example because the file is still being written
   */
  static List<PemBlock> all(PemSource source, byte[] content) {
    List<PemBlock> blocks = new ArrayList<>();
    CharBuffer text = FileText.decode(source.name(), ByteBuffer.wrap(content));
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      String label = matcher.group(1);
      if (!LABEL.matcher(label).matches()) {
        throw new IllegalArgumentException(
            source
                + " must hold whole PEM blocks, but a BEGIN line does not end with a label and"
                + " -----. "
                + source.copyAgain());
      }
      if (matcher.group(3) == null) {
        throw new IllegalArgumentException(
            source
                + " must hold whole PEM blocks, but a block has no END line (BEGIN "
                + label
                + "). "
                + source.copyAgain());
      }
      String body = matcher.group(2);
      blocks.add(
          new PemBlock(label, decoded(body), body.contains("Proc-Type:"), body.contains("\\n")));
    }
    if (!source.isFile() && matcher.replaceAll("").lines().anyMatch(PemBlock::hidesABlock)) {
      throw new IllegalArgumentException(
          source
              + " must have each -----BEGIN at the start of a line, but has other characters before"
              + " one, such as a quote, a variable name or the two characters \\n. Remove them");
    }
    return blocks;
  }

  /**
   * Returns whether a line outside all blocks has a BEGIN that is not commented out. Text from a
   * variable often keeps its quotes, and skipping that block would silently drop the first CA.
   */
  private static boolean hidesABlock(String line) {
    return line.contains("-----BEGIN") && !FileText.strip(line).startsWith("#");
  }

  /**
   * Rejects a block whose line breaks are escaped as {@code \n}, which happens when PEM text is
   * copied from JSON or from a variable.
   */
  void requireRealLineEnds(PemSource source) {
    if (hasEscapedLineEnds) {
      throw new IllegalArgumentException(
          source
              + " must hold PEM with real line ends, but has the two characters \\n in their place"
              + " (printf '%b' converts them)");
    }
  }

  /**
   * Returns whether {@code content} starts like DER, the binary form that PEM blocks encode. DER
   * starts with the tag of a SEQUENCE, which is also the digit 0. No text continues with a length
   * in DER's long form, or with a short length and the tag of an INTEGER.
   */
  static boolean isDer(byte[] content) {
    return content.length > 2 && content[0] == 0x30 && (content[1] < 0 || content[2] == 0x02);
  }

  /**
   * Decodes the body of a block. Returns an empty array if the Base64 is invalid, so that the
   * certificate or key parser reports the block as damaged.
   */
  private static byte[] decoded(String body) {
    try {
      return Base64.getDecoder().decode(body.replaceAll("[\\s\\h]", ""));
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }

  /** Omits the content, which may be a private key. */
  @Override
  public String toString() {
    return "PemBlock[" + label + "]";
  }
}
