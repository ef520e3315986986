package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.parser.ParserContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link PemBlock}, {@link PemKey} and {@link Pkcs8}, with keys that the JDK has encoded. */
class PemPropertyTest extends ParserContract {
  private static final PemSource FILE = PemSource.of(Path.of("key.pem"));
  private static final char[] PASSWORD = "password".toCharArray();
  private static final Pattern KEY_MATERIAL = Pattern.compile("[A-Za-z0-9+/]{41}");
  private static final KeyPair RSA = keyPair("RSA", 512);
  private static final KeyPair EC = keyPair("EC", 256);
  private static final KeyPair ED25519 = keyPair("Ed25519", 255);

  @Override
  protected List<byte[]> samples() throws GeneralSecurityException, IOException {
    return utf8(
        pem("PRIVATE KEY", ED25519.getPrivate().getEncoded()),
        pem("PRIVATE KEY", EC.getPrivate().getEncoded()),
        pem("RSA PRIVATE KEY", olderForm(RSA)),
        "a comment\n" + pem("EC PARAMETERS", new byte[8]) + pem("EC PRIVATE KEY", olderForm(EC)),
        pem("ENCRYPTED PRIVATE KEY", encrypted(EC)));
  }

  @Override
  protected void check(byte[] input) {
    PemKey key;
    try {
      key = PemKey.read(FILE, input, new FilePassword(PASSWORD));
    } catch (IllegalArgumentException e) {
      assertThat(e)
          .hasNoCause()
          .message()
          .contains(FILE.toString())
          .doesNotContainPattern(KEY_MATERIAL);
      return;
    }
    for (KeyPair pair : List.of(RSA, EC, ED25519)) {
      key.decodeLike(pair.getPublic())
          .ifPresent(
              decoded ->
                  assertThat(decoded.getAlgorithm()).isEqualTo(pair.getPublic().getAlgorithm()));
    }
  }

  @Property(seed = SEED, tries = 100)
  void readsAllBlocksHoweverTheFileWasSaved(
      @ForAll @Size(max = 3) List<byte[]> contents,
      @ForAll boolean isIndented,
      @ForAll boolean hasByteOrderMarks,
      @ForAll boolean hasCarriageReturns) {
    String text =
        contents.stream()
            .map(
                content ->
                    (hasByteOrderMarks ? "\uFEFF" : "")
                        + pem("CERTIFICATE", content).indent(isIndented ? 2 : 0))
            .collect(Collectors.joining("a comment\n"));
    byte[] saved = text.replace("\n", hasCarriageReturns ? "\r\n" : "\n").getBytes(UTF_8);

    assertThat(PemBlock.all(FILE, saved))
        .map(PemBlock::content)
        .containsExactlyElementsOf(contents);
  }

  @Test
  void readsBlocksThatWereJoinedWithoutALineBreak() {
    String text = pem("A", new byte[] {1}).strip() + pem("B", new byte[] {2});

    assertThat(PemBlock.all(FILE, text.getBytes(UTF_8)))
        .map(PemBlock::label)
        .containsExactly("A", "B");
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "# ", "  // ", "; ", "> ", "0: "})
  void skipsABlockThatIsCommentedOut(String mark) {
    String old = pem("OLD", new byte[] {1});
    String text =
        old.replaceAll("(?m)^", mark)
            + pem("NEW", new byte[] {2})
            + mark
            + old
            + mark
            + old.strip()
            + old;

    assertThat(PemBlock.all(FILE, text.getBytes(UTF_8)))
        .map(PemBlock::label)
        .containsExactly("NEW");
  }

  @Property(seed = SEED, tries = 100)
  void wrapsAKeyOfAnyLength(
      @ForAll @IntRange(min = 1, max = 400) int length, @ForAll boolean isRsa) {
    byte[] key = new byte[length];
    Arrays.fill(key, (byte) length);

    assertThat(unwrap(Pkcs8.wrap(key, (isRsa ? RSA : EC).getPublic()))).isEqualTo(key);
  }

  @Test
  void wrapsKeysAsTheJdkDoes() {
    for (KeyPair pair : List.of(RSA, EC)) {
      assertThat(Pkcs8.wrap(olderForm(pair), pair.getPublic()))
          .isEqualTo(pair.getPrivate().getEncoded());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", " ", "—–\n"})
  void theErrorForAMalformedBeginLineDoesNotRevealTheKey(String inTheirPlace) {
    String text =
        pem("PRIVATE KEY", ED25519.getPrivate().getEncoded()).replaceFirst("-----\n", inTheirPlace);

    assertThatThrownBy(() -> PemKey.read(FILE, text.getBytes(UTF_8), null))
        .hasMessage(
            "key.pem must hold whole PEM blocks, but a BEGIN line does not end with a label"
                + " and -----. Copy or export the file again");
  }

  private static KeyPair keyPair(String algorithm, int bits) {
    try {
      var random = SecureRandom.getInstance("SHA1PRNG"); // depends only on its seed
      random.setSeed(1);
      var generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits, random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static String pem(String label, byte[] content) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private static byte[] encrypted(KeyPair pair) throws GeneralSecurityException, IOException {
    String algorithm = "PBEWithHmacSHA256AndAES_128";
    Key key = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(PASSWORD));
    var cipher = Cipher.getInstance(algorithm);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        key,
        new PBEParameterSpec(new byte[8], 1, new IvParameterSpec(new byte[16])));
    var parameters = AlgorithmParameters.getInstance("PBES2");
    parameters.init(cipher.getParameters().getEncoded());
    return new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(pair.getPrivate().getEncoded()))
        .getEncoded();
  }

  /** Returns the private key in PKCS#1 or SEC 1 format. */
  private static byte[] olderForm(KeyPair pair) {
    return unwrap(pair.getPrivate().getEncoded());
  }

  private static byte[] unwrap(byte[] pkcs8) {
    ByteBuffer fields = ByteBuffer.wrap(nextElement(ByteBuffer.wrap(pkcs8)));
    nextElement(fields); // the version
    nextElement(fields); // the algorithm
    return nextElement(fields);
  }

  private static byte[] nextElement(ByteBuffer der) {
    der.get(); // the tag
    int first = Byte.toUnsignedInt(der.get());
    int length =
        switch (first) {
          case 0x81 -> Byte.toUnsignedInt(der.get());
          case 0x82 -> Short.toUnsignedInt(der.getShort());
          default -> (byte) first;
        };
    byte[] content = new byte[length];
    der.get(content);
    return content;
  }
}
