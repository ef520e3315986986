package dev.rondo.etcd.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests certificates and keys as text, in the forms in which variables and secrets hold them. */
class PemTextTest {
  @AutoClose private static final Certificates CERTIFICATES = Certificates.create();

  private static String authorities;
  private static String chain;
  private static String key;
  private static Tls fromFiles;

  @BeforeAll
  static void read() throws IOException {
    CertificateFiles client = CERTIFICATES.client();
    authorities = Files.readString(CERTIFICATES.ca()) + Files.readString(CERTIFICATES.foreignCa());
    authorities = authorities.replace("\r", "");
    chain = Files.readString(client.certificate()).replace("\r", "");
    key = Files.readString(client.key()).replace("\r", "");
    fromFiles =
        Tls.builder()
            .trust(CERTIFICATES.ca(), CERTIFICATES.foreignCa())
            .identity(client.certificate(), client.key())
            .build();
  }

  private static Arguments form(String name, UnaryOperator<String> change) {
    return argumentSet(name, change);
  }

  private static Arguments form(String name, UnaryOperator<String> change, String cause) {
    return argumentSet(name, change, cause);
  }

  static List<Arguments> readableForms() {
    return List.of(
        form("clean", text -> text),
        form("CRLF and byte order mark", text -> "\uFEFF" + text.replace("\n", "\r\n")),
        form("CR", text -> text.replace('\n', '\r')),
        form("indented", text -> "\n" + text.indent(4)),
        form("tabs and trailing spaces", text -> "\t" + text.replace("\n", " \n\t")),
        form("no-break spaces", text -> "\u00A0" + text.replace("\n", "\n\u00A0")),
        form("no final line break", String::strip),
        form("spaces for line breaks", text -> text.replace('\n', ' ')),
        form("no line breaks", text -> text.replace("\n", "")),
        form("empty lines", text -> text.replace("\n", "\n\n")),
        form("a description", text -> "subject=CN = Zürich\n" + text + "end of the secret\n"),
        form("a block commented out", text -> text.replaceAll("(?m)^", "# ") + text));
  }

  @ParameterizedTest
  @MethodSource("readableForms")
  void givesTheSameCredentialsAsTheFiles(UnaryOperator<String> form) {
    String both = form.apply(key + chain);

    assertSameAsFiles(
        Tls.builder()
            .trustPem(form.apply(authorities))
            .identityPem(form.apply(chain), form.apply(key)));
    assertSameAsFiles(Tls.builder().trustPem(form.apply(authorities)).identityPem(both, both));
  }

  private static void assertSameAsFiles(Tls.Builder builder) {
    Tls tls = builder.build();
    assertThat(requireNonNull(tls.trusted()).value())
        .isEqualTo(requireNonNull(fromFiles.trusted()).value());
    assertThat(requireNonNull(tls.identity()).value())
        .isEqualTo(requireNonNull(fromFiles.identity()).value());
    assertThat(tls.reloadEvery()).isEmpty();
    assertHasNoKey(builder + " " + tls + " " + tls.identity());
  }

  static List<Arguments> rejectedForms() {
    return List.of(
        form("empty", text -> " \n", "was empty (is its environment variable or property set?)"),
        form("a path", text -> "/etc/etcd/client.pem", "and not a path"),
        form("double quotes", text -> '"' + text + '"', "such as a quote"),
        form("single quotes", text -> "'" + text.strip() + "'", "such as a quote"),
        form("an assignment", text -> "PEM=" + text, "a variable name"),
        form("escaped line breaks", text -> text.replace("\n", "\\n"), "the two characters \\n"),
        form("Base64", text -> Base64.getEncoder().encodeToString(text.getBytes(UTF_8)), "Base64"),
        form("cut off", text -> text.substring(0, text.length() - 40), "has no END line"),
        form("first line only", text -> text.lines().findFirst().orElseThrow(), "no END line"),
        form("lost dashes", text -> text.replaceFirst("-----\n", " "), "a BEGIN line does not end"),
        form("damaged", text -> text.replaceFirst("\nM", "\n?"), "is damaged"),
        form("UTF-16", text -> new String(text.getBytes(UTF_16LE), UTF_8), "NUL characters"),
        form(
            "a byte order mark read as Latin-1",
            text -> new String(("\uFEFF" + text).getBytes(UTF_8), ISO_8859_1),
            "other characters before"));
  }

  @ParameterizedTest
  @MethodSource("rejectedForms")
  void namesTheArgumentAndTheCauseButNotTheKey(UnaryOperator<String> form, String cause) {
    assertRejected(() -> Tls.builder().trustPem(form.apply(authorities)), "trustPem", cause);
    assertRejected(() -> Tls.builder().identityPem(form.apply(chain), key), "chain ", cause);
    assertRejected(() -> Tls.builder().identityPem(chain, form.apply(key)), "key ", cause);
  }

  @Test
  void rejectsSwappedArguments() {
    assertRejected(() -> Tls.builder().identityPem(key, chain), "chain ", "has BEGIN PRIVATE KEY");
    assertRejected(() -> Tls.builder().trustPem(key), "trustPem", "has BEGIN PRIVATE KEY");
  }

  @Test
  void rejectsTheKeyOfAnotherCertificate() {
    assertRejected(
        () -> Tls.builder().identityPem(authorities, key), "does not belong", "identityPem(...)");
  }

  @Test
  void rejectsAnEncryptedKey() {
    String encrypted = key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY");

    assertRejected(() -> Tls.builder().identityPem(chain, encrypted), "is encrypted", "Decrypt");
  }

  private static void assertRejected(ThrowingCallable call, String... parts) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).isInstanceOf(IllegalArgumentException.class).hasMessageContainingAll(parts);
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    assertHasNoKey(trace.toString());
  }

  private static void assertHasNoKey(String text) {
    String body = key.replaceAll("-----.*?-----|\\s", "");
    for (int start = 0; start + 12 <= body.length(); start++) {
      assertThat(text).doesNotContain(body.substring(start, start + 12));
    }
  }
}
