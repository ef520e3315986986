package dev.rondo.etcd.spring.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

class EtcdPropertiesTest {
  private static final Map<String, String> OTHER_NAMES =
      Map.of(
          "discover",
          "discovery",
          "heartbeat",
          "liveness.heartbeat",
          "tls",
          "ssl",
          "user",
          "username",
          "user-from",
          "password-file",
          "token-from",
          "token-file",
          "max-response-bytes",
          "max-response-size",
          "exactly-once",
          "calls.exactly-once",
          "batching",
          "calls.batching");

  /** These take objects, which no property can describe, or read settings from another source. */
  private static final Set<String> LEFT_TO_THE_CUSTOMIZER =
      Set.of(
          "listener",
          "observer",
          "executor",
          "grpc",
          "calls.executor",
          "follow-members.mapping",
          "from-environment");

  private static final Set<String> NOT_FOR_APPLICATIONS =
      Set.of(
          "keep-alive",
          "drop-in",
          "tls-setting-names",
          "calls.drop-in",
          "calls.exactly-once-as-in",
          "calls.parent",
          "calls.queue-update",
          "calls.step-of",
          "calls.unmerged-watches",
          "calls.background",
          "environment");

  @Test
  void eachSettingOfTheBuilderIsAPropertyOrLeftToTheCustomizer() throws IOException {
    List<String> names = names();
    var settings =
        Stream.of(
                settings("", ConnectionBuilder.class),
                settings("calls.", CallSettings.Builder.class),
                settings("discovery.", DnsSrv.Builder.class),
                settings("follow-members.", MemberSync.Builder.class))
            .flatMap(each -> each);

    assertThat(settings)
        .hasSizeGreaterThan(25)
        .filteredOn(
            setting ->
                !LEFT_TO_THE_CUSTOMIZER.contains(setting)
                    && !NOT_FOR_APPLICATIONS.contains(setting))
        .map(setting -> OTHER_NAMES.getOrDefault(setting, setting))
        .allMatch(
            setting -> names.stream().anyMatch(name -> (name + ".").startsWith(setting + ".")));
  }

  @Test
  void eachPropertyHasIdeMetadataAndIsInTheManual() throws IOException {
    String page =
        Files.readString(Path.of("../../docs/settings.md"))
            + Files.readString(Path.of("../../docs/integrations/spring-boot.md"))
            + Files.readString(Path.of("../../docs/integrations/spring-cloud.md"));

    assertThat(metadata()).allMatch(property -> property.has("description"));
    assertThat(names())
        .allMatch(name -> page.contains("`" + name + "`") || page.contains("`" + name + "="));
  }

  @Test
  void theDefaultsAreThoseOfTheClient() {
    EtcdProperties defaults = bind("");
    CallSettings calls = CallSettings.DEFAULT;

    assertThat(defaults.calls())
        .isEqualTo(
            new EtcdProperties.CallDefaults(
                calls.timeout(), calls.isIdempotent(), null, null, calls.isWaitForReady()));
    assertThat(
            Etcd.builder().liveness(defaults.liveness().threshold(), defaults.liveness().probe()))
        .usingRecursiveComparison()
        .comparingOnlyFields("liveness")
        .isEqualTo(Etcd.builder());
    assertThat(MemberSync.DEFAULT)
        .hasFieldOrPropertyWithValue("interval", defaults.followMembers().interval());
  }

  @Test
  void toStringHidesSecrets() {
    assertThat(bind("password=secret token=secret http-proxy=me:secret@proxy.invalid:1").toString())
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints=a.invalid discovery.domain=b.invalid, endpoints cannot be combined with rondo.etcd.discovery.domain",
    "endpoints=http://a.invalid ssl.bundle=b, ssl.bundle cannot be combined with rondo.etcd.endpoints",
    "endpoints=ftp://me:secret@a.invalid, endpoints:",
    "discovery.service-name=a, discovery.service-name needs",
    "discovery.record-name=a..b, discovery:",
    "username=a password=secret token=secret, username cannot be combined with rondo.etcd.token",
    "username=a password=secret password-file=b, password cannot be combined with rondo.etcd.password-file",
    "username=a, username needs rondo.etcd.password or",
    "username=a password=, username needs rondo.etcd.password or",
    "username= password=secret, password needs rondo.etcd.username",
    "password=secret, password needs rondo.etcd.username",
    "username-file=missing password-file=missing, username-file or password-file:",
    "token=secreté, token:",
    "token-file=missing, token-file:",
    "ssl.bundle=missing, ssl.bundle refers to an unknown SSL bundle",
    "ssl.server-name=a:1, ssl:",
    "http-proxy=ftp://me:secret@a.invalid, http-proxy:",
    "dns-servers=1:2:3, dns-servers:",
    "follow-members.enabled=true follow-members.interval=1ms, follow-members.interval:",
    "calls.timeout=0, calls.timeout:",
    "connect-timeout=0, connect-timeout:",
    "liveness.probe=1ms, liveness:",
    "max-txn-ops=1, max-txn-ops:"
  })
  void rejectsAnInvalidPropertyAndReportsItsName(String given, String message) {
    EtcdBuilderCustomizer neverConnect =
        builder -> {
          throw new AssertionError("accepted");
        };

    assertThatThrownBy(() -> open(bind(given), neverConnect))
        .hasMessageStartingWith("rondo.etcd." + message)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @ParameterizedTest
  @MethodSource("namesOfTheConnection")
  void treatsAnEmptyPropertyAsUnset(String name) {
    assertThat(bind(name + "=")).usingRecursiveComparison().isEqualTo(bind(""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"endpoints=,", "endpoints[0]=", "dns-servers=,", "dns-servers[0]="})
  void treatsAnEmptyListElementAsUnset(String given) {
    assertThat(bind(given)).usingRecursiveComparison().isEqualTo(bind(""));
  }

  @Test
  void thereIsNoDefaultEndpoint() {
    assertThatThrownBy(() -> open(bind("")))
        .hasMessageContainingAll("rondo.etcd.endpoints", "none was configured");
  }

  private static void open(EtcdProperties properties, EtcdBuilderCustomizer... customizers) {
    var tls = new BundleTls(properties.ssl(), new DefaultSslBundleRegistry());
    EtcdFactory.open(properties, tls, null, List.of(customizers), null).close();
  }

  private static EtcdProperties bind(String assignments) {
    var source = new MapConfigurationPropertySource();
    Pattern.compile("(\\S+)=(\\S*)")
        .matcher(assignments)
        .results()
        .forEach(each -> source.put("rondo.etcd." + each.group(1), each.group(2)));
    return new Binder(source).bindOrCreate("rondo.etcd", EtcdProperties.class);
  }

  private static Stream<String> settings(String prefix, Class<?> builder) {
    return Stream.of(builder.getMethods())
        .filter(method -> method.getReturnType() == builder)
        .map(Method::getName)
        .map(name -> prefix + DataObjectPropertyName.toDashedForm(name));
  }

  static Stream<String> namesOfTheConnection() throws IOException {
    return names().stream().filter(name -> !name.matches("enabled|(config|locks|registry)\\..*"));
  }

  private static List<String> names() throws IOException {
    return metadata().stream()
        .map(property -> property.get("name").getAsString().replace("rondo.etcd.", ""))
        .toList();
  }

  private static List<JsonObject> metadata() throws IOException {
    String json =
        Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));
    return JsonParser.parseString(json)
        .getAsJsonObject()
        .getAsJsonArray("properties")
        .asList()
        .stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }
}
