package dev.rondo.etcd.balancer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest extends ParserContract {
  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:2379, http://10.0.0.1:2379, 10.0.0.1:2379",
    "http://10.0.0.1, http://10.0.0.1:2379, 10.0.0.1:2379",
    "http://10.0.0.1:80/, http://10.0.0.1:80, 10.0.0.1:80",
    "https://ETCD-1.Example:2379, https://etcd-1.example:2379, etcd-1.example:2379",
    "HTTPS://etcd_1:2379, https://etcd_1:2379, etcd_1:2379",
    "https://[2001:DB8::1]:2380, https://[2001:db8::1]:2380, [2001:db8::1]:2380",
    "http://[::1], http://[::1]:2379, [::1]:2379",
    "http://[fe80::1%eth0], http://[fe80::1%eth0]:2379, [fe80::1]:2379",
    "http://[FE80::1%25enP1s0]:1, http://[fe80::1%25enP1s0]:1, [fe80::1]:1",
    "http://[fe80::1%25br-0.7]:1, http://[fe80::1%25br-0.7]:1, [fe80::1]:1",
    "unix:///run/etcd.sock, unix:///run/etcd.sock, etcd.sock",
    "unix:etcd.sock, unix://etcd.sock, etcd.sock",
    "unixs:///run/etcd.sock, unixs:///run/etcd.sock, etcd.sock"
  })
  void readsUrls(String url, String shown, String authority) {
    Endpoint endpoint = Endpoint.parse(url);

    assertThat(endpoint).hasToString(shown);
    assertThat(endpoint.authority()).isEqualTo(authority);
    assertThat(Endpoint.parse(endpoint.toString())).isEqualTo(endpoint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.1:2379|schemes http, https, unix, unixs, but was \"10.0.0.1:2379\"",
        "localhost|schemes http, https, unix, unixs, but was \"localhost\"",
        "ftp://10.0.0.1:2379|schemes http, https, unix, unixs, but was \"ftp://10.0.0.1:2379\"",
        "http://user:secret@10.0.0.1:2379|without user info",
        "http://10.0.0.1:2379/v3|without a path, query or fragment, but was \"http://10.0.0.1:2379/v3\"",
        "http://10.0.0.1:2379?a=b|without a path, query or fragment",
        "http://10.0.0.1:0|port between 1 and 65535",
        "http://10.0.0.1:70000|port between 1 and 65535",
        "http://10.0.0.1:etcd|port between 1 and 65535",
        "http://a:1,http://b:2|one URL with one scheme",
        "http://::1:2379|IPv6 address in brackets, such as http://[::1]:2379, but was \"http://::1:2379\"",
        "https://2001:DB8::1/|IPv6 address in brackets",
        "http://2001:db8:0:0:0:0:0:1:2379|IPv6 address in brackets",
        "http://fe80::1%eth0:2379|IPv6 address in brackets",
        "http://::ffff:10.0.0.1:2379|IPv6 address in brackets",
        "http://10.0.0.1::2379|port between 1 and 65535",
        "http://db:2379:2379|port between 1 and 65535",
        "http://:2379|URL with a host",
        "http://[fe80::1%]:2379|must be a URL",
        "http://[fe80::1%25a/b]:2379|must be a URL",
        "http://[10.0.0.1%25eth0]:2379|must be a URL",
        "http://[fe80::1%1%25eth0]:2379|at most one zone",
        "http://|must be a URL",
        "http://10.0.0.1 :2379|must be a URL",
        "unix://|a URL with a socket file",
        "unix:///run/|a URL with a socket file, such as unix:///run/etcd.sock, but was \"unix:///run/\""
      })
  void rejectsAnInvalidUrl(String url, String said) {
    assertThatThrownBy(() -> Endpoint.parse(url))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(said)
        .message()
        .doesNotContain("secret");
  }

  static Stream<Arguments> lists() {
    String both = "[http://a:1, http://b:2]";
    return Stream.of(
        arguments(
            "127.0.0.1:2379,127.0.0.1:22379", "[http://127.0.0.1:2379, http://127.0.0.1:22379]"),
        arguments("localhost:2379", "[http://localhost:2379]"),
        arguments("LOCALHOST", "[http://localhost:2379]"),
        arguments("shop_etcd_1:1/", "[http://shop_etcd_1:1]"),
        arguments("unix-1:1", "[http://unix-1:1]"),
        arguments("[::1]:2379", "[http://[::1]:2379]"),
        arguments("[::1],[fe80::1%eth0]", "[http://[::1]:2379, http://[fe80::1%eth0]:2379]"),
        arguments("[[::1]:1, [::2]]", "[http://[::1]:1, http://[::2]:2379]"),
        arguments("http://a:1,http://b:2", both),
        arguments("HTTP://A:1/, Http://B:2/", both),
        arguments("a:1,https://b:2", "[https://a:1, https://b:2]"),
        arguments(" a:1 , b:2 ", both),
        arguments("a:1 b:2", both),
        arguments("a:1\tb:2", both),
        arguments("a:1;b:2;;", both),
        arguments(",a:1,,b:2,", both),
        arguments("a:1\nb:2\n", both),
        arguments("a:1\rb:2\r", both),
        arguments("\uFEFFa:1\r\n\r\nb:2\r\n", both),
        arguments("\u00A0a:1,\u202Fb:2\u200B", both),
        arguments("\"a:1,b:2\"", both),
        arguments("'a:1';'b:2'", both),
        arguments("\u201Ca:1\u201D, \u2018b:2\u2019", both),
        arguments("[a:1, b:2]", both),
        arguments("[\n  \"http://a:1\",\n  \"http://b:2\"\n]\n", both),
        arguments("unix:///a.sock, UNIX:b.sock,\r\n", "[unix:///a.sock, unix://b.sock]"),
        arguments("\"unix:///Al's files/a,b;c@d.sock\"", "[unix:///Al's files/a,b;c@d.sock]"));
  }

  @ParameterizedTest
  @MethodSource("lists")
  void parsesEndpointListsInCommonFormats(String text, String endpoints) {
    assertThat(Endpoints.parse(List.of(text), false).list()).hasToString(endpoints);
  }

  static Stream<Arguments> wrongLists() {
    String form = "host:port, [IPv6 address]:port or a URL such as https://10.0.0.1:2379, but was ";
    return Stream.of(
        arguments("", "endpoints must contain at least one endpoint"),
        arguments(" ,\r\n", "at least one endpoint"),
        arguments("[]", "at least one endpoint"),
        arguments(
            "http://a:1,https://b:1",
            "endpoints must all have the same scheme, but the list contains http://a:1 and https://b:1"),
        arguments("unix:///a,http://b:1", "the same scheme"),
        arguments(
            "http://a:2379,A",
            "endpoints must not contain duplicates, but http://a:2379 is listed twice"),
        arguments("a:2379,22379", form + "\"22379\""),
        arguments("a: 2379", form + "\"a:\""),
        arguments(":2379", form + "\":2379\""),
        arguments("http://::1:2379", "IPv6 address in brackets, such as http://[::1]:2379"),
        arguments("::1:2379", form + "\"::1:2379\""),
        arguments("http:/a:1", form + "\"http:/a:1\""),
        arguments("${ETCD_ENDPOINTS}", form + "\"${ETCD_ENDPOINTS}\""),
        arguments("%ETCD%", form + "\"%ETCD%\""),
        arguments("--endpoints=a:1", form + "\"--endpoints=a:1\""),
        arguments("# production\na:1", form + "\"#\""),
        arguments("- a:1", form + "\"-\""),
        arguments("a:70000", "port between 1 and 65535"),
        arguments("m1=http://a:2380", "one of the schemes"),
        arguments("http://http://a:1", "one URL with one scheme"),
        arguments("root:secret@a:1", "without user info"),
        arguments("root:secret@http://a:1", "without user info"),
        arguments("http://root:secret, secret\n@a:1", "without user info"));
  }

  @ParameterizedTest
  @MethodSource("wrongLists")
  void rejectsAnInvalidListWithASpecificReason(String text, String reason) {
    assertThatThrownBy(() -> Connection.builder().endpoints(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @CsvSource({"'', never, http", "'', before, https", "'', after, https", "https://, never, https"})
  void anAddressGetsTheSchemeOfItsConnection(String prefix, String tlsIsSet, String scheme) {
    try (ScriptedServer first = ScriptedServer.start();
        ScriptedServer second = ScriptedServer.start()) {
      String one = "127.0.0.1:" + first.port();
      String two = "127.0.0.1:" + second.port();
      var builder =
          switch (tlsIsSet) {
            case "before" -> Connection.builder().tls(Tls.system()).endpoints(prefix + one);
            case "after" -> Connection.builder().endpoints(prefix + one).tls(Tls.system());
            default -> Connection.builder().endpoints(prefix + one);
          };

      try (Connection connection = builder.build();
          Connection other = connection.connectTo(List.of(two))) {
        awaitEndpoints(connection, scheme + "://" + one);
        awaitEndpoints(other, scheme + "://" + two);
        connection.replaceEndpoints(List.of(two + "," + one + "\n"));
        awaitEndpoints(connection, scheme + "://" + two, scheme + "://" + one);
      }
    }
  }

  private static void awaitEndpoints(Connection connection, String... urls) {
    Polling.await(
        String.join(", ", urls),
        Duration.ofSeconds(10),
        () ->
            connection.endpoints().stream()
                .map(status -> status.endpoint().toString())
                .toList()
                .equals(List.of(urls)));
  }

  @Test
  void buildRejectsMissingEndpointsAndTlsSettingsForPlaintextEndpoints() {
    assertThatThrownBy(() -> Connection.builder().build())
        .hasMessage(
            "a connection needs at least one endpoint, but none was configured"
                + "; call endpoints(...) or discover(...) on the builder");
    assertThatThrownBy(() -> Connection.builder().endpoints("http://a:1").tls(Tls.system()).build())
        .hasMessage(
            "TLS settings need https or unixs endpoints, but the builder was given http://a:1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "localhost:2379", "[::1]", "https://etcd", "a b", "1::2::3", "::1]:1"})
  void rejectsAnInvalidServerName(String name) {
    assertThatThrownBy(() -> Tls.builder().serverName(name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "serverName must be a host name or an IP address without a port, but was \""
                + name
                + '"');
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "etcd_1",
        "etcd-1.example.",
        "bücher.example",
        "::1",
        "10.0.0.1",
        " etcd\r\n"
      })
  void acceptsServerNames(String name) {
    assertThat(Tls.builder().serverName(name).build())
        .asString()
        .endsWith("=" + name.strip() + "]");
  }

  @Test
  void aSocketFileWithTlsNeedsANameForItsCertificate() {
    String url = "unixs:///run/etcd[1].sock";

    assertThatThrownBy(() -> Connection.builder().endpoints(url).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "TLS cannot use the socket file name of "
                + url
                + " as the server name, because it contains brackets; rename the file, or set"
                + " Tls.Builder.serverName(...)");
    Tls named = Tls.builder().serverName("localhost").build();
    Connection.builder().endpoints(url).tls(named).build().close();
  }

  @Override
  protected List<byte[]> samples() {
    return utf8(lists().map(list -> (String) list.get()[0]).toArray(String[]::new));
  }

  @Override
  protected void check(byte[] input) {
    String text = new String(input, UTF_8);
    assertThat(lettersAndDigits(String.join("", EndpointText.split(text))))
        .isEqualTo(lettersAndDigits(text));
    try {
      assertThat(Endpoints.parse(List.of(text), false).list()).isNotEmpty().doesNotHaveDuplicates();
    } catch (IllegalArgumentException e) {
      assertThat(e).hasMessageStartingWith("endpoint");
    }

    String withPassword = "a:1, http://root:secret" + text + "secret@b:2";
    assertThatThrownBy(() -> Endpoints.parse(List.of(withPassword), false))
        .isInstanceOf(IllegalArgumentException.class)
        .message()
        .doesNotContain("secret");
  }

  private static String lettersAndDigits(String text) {
    return text.replaceAll("\\W", "");
  }

  @Property(seed = SEED, tries = 100)
  void splitsAListAtAnySeparators(
      @ForAll("urls") List<String> urls,
      @ForAll("separators") String separator,
      @ForAll boolean hasBrackets) {
    String list = String.join(separator, urls);

    assertThat(EndpointText.split(separator + (hasBrackets ? "[" + list + "]" : list) + separator))
        .isEqualTo(urls);
  }

  @Provide
  Arbitrary<List<String>> urls() {
    return Arbitraries.of(
            "http://a:1", "HTTPS://[::1]", "unix:///Al's files/a,b.sock", "unixs:b.sock")
        .list()
        .ofMaxSize(4);
  }

  @Provide
  Arbitrary<String> separators() {
    return Arbitraries.strings()
        .withChars(",; \t\r\n\"'\uFEFF\u00A0\u201C")
        .ofMinLength(1)
        .ofMaxLength(3);
  }
}
