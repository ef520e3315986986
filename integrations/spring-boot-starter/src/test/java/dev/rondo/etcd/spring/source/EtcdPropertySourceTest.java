package dev.rondo.etcd.spring.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.StandardEnvironment;

class EtcdPropertySourceTest {
  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "\uFEFF%s", "\uFEFF%s\r\n"})
  void readsValuesAndFilesAsEditorsSaveThem(String saved) {
    var source =
        parse(
            folder(
                "a", saved.formatted("é€😀"),
                "data.yaml", saved.formatted("b: é€😀\r\nc: é€😀"),
                "data.properties", saved.formatted("d=é€😀\r\ne=é€😀")));

    assertThat(source.getSource())
        .containsOnlyKeys("a", "b", "c", "d", "e")
        .values()
        .containsOnly("é€😀");
  }

  @Test
  void keepsSpacesAndInnerLineEnds() {
    assertThat(parse(folder("a", " x\r\ny \n")).getProperty("a")).isEqualTo(" x\r\ny ");
  }

  @Test
  void slashesAreDotsExceptInBracketsAndFolderMarkersAreSkipped() {
    var source = parse(folder("", "", "a/", "", "a/b", "", "a/c[/x/y]/d", "1", "data", ""));

    assertThat(source.getPropertyNames()).containsExactly("a.b", "a.c[/x/y].d");
  }

  @Test
  void aSingleKeyOverridesTheDocumentOfItsFolder() {
    assertThat(parse(folder("a", "key", "data", "a: file\nb: file")).getSource())
        .isEqualTo(Map.of("a", "key", "b", "file"));
  }

  @Test
  void partsOfADocumentMayBeForProfiles() {
    String yaml =
        """
        a: all
        ---
        spring.config.activate.on-profile: [eu, prod]
        a: prod
        ---
        spring.config.activate.on-profile: "!prod"
        a: other
        """;

    assertThat(parse(folder("data", yaml)).getSource()).isEqualTo(Map.of("a", "prod"));
  }

  record Merged(
      String maxItems,
      List<String> list,
      Map<String, String> map,
      List<Map<String, String>> rows) {}

  @Test
  void foldersOverrideEachOtherAsSeparateSourcesWould() {
    var documents =
        List.of(
            "max-items: a",
            "maxItems: b",
            "list: [a, b, c]",
            "list: [d]",
            "list: 'e,f'",
            "list: []",
            "map: {a: b, 404: c}",
            "map: {a: d, 500: e}",
            "rows: [{a: b}, {c: d}]",
            "rows: [{e: f}]");
    for (String low : documents) {
      for (String high : documents) {
        ConfigFolder below = folder("data", "x: {" + low + "}");
        ConfigFolder above = folder("data", "x: {" + high + "}");

        assertThat(bind(parse(below, above)))
            .as("%s over %s", high, low)
            .isEqualTo(bind(parse(above), parse(below)));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a..b | secret | not a property name",
        "a[0 | secret | not a property name",
        "a/ | secret | not a property name",
        "größe | secret | not a property name",
        "data | a=secret | belongs in data.properties",
        "data | [secret] | not a YAML mapping",
        "data | {a: secret, a: b} | not valid YAML",
        "data | a: &secret [*secret] | not valid YAML",
        "data | a: !!int secret | not valid YAML",
        "data | spring.config.activate.on-profile: \"!\" | profile expression",
        "data.properties | a=\\usecret | not a valid properties file",
        "rondo/etcd/password | secret | read before the import",
        "spring.profiles.active | secret | read before the import"
      })
  void refusesAKeyByItsName(String key, String value, String reason) {
    assertThatThrownBy(() -> parse(folder(key, value)))
        .hasMessageContainingAll("config/shop/" + key, "revision 7", reason)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @Test
  void refusesUtf16() {
    assertThatThrownBy(() -> parse(folder("a", "x\0y\0")))
        .hasMessageContaining("not text in UTF-8");
  }

  @Test
  void refusesTwoKeysForOneProperty() {
    assertThatThrownBy(() -> parse(folder("a.b", "1", "a/b", "2")))
        .hasMessageContainingAll("shop/a.b", "shop/a/b");
  }

  @Test
  void aMessageIsOneShortLineWhateverTheKey() {
    assertThatThrownBy(() -> parse(folder("a\n".repeat(10_000), "1")))
        .message()
        .hasLineCount(1)
        .hasSizeLessThan(400);
  }

  private static Merged bind(EtcdPropertySource... sources) {
    return new Binder(Stream.of(sources).map(ConfigurationPropertySource::from).toList())
        .bindOrCreate("x", Merged.class);
  }

  private static EtcdPropertySource parse(ConfigFolder... folders) {
    var environment = new StandardEnvironment();
    environment.setActiveProfiles("prod");
    return EtcdPropertySource.of(List.of(folders), environment);
  }

  private static ConfigFolder folder(String... keysAndValues) {
    List<KeyValue> keys = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      keys.add(
          new KeyValue(
              Bytes.utf8("config/shop/" + keysAndValues[i]),
              Bytes.utf8(keysAndValues[i + 1]),
              Revision.of(7),
              Revision.of(7),
              1,
              LeaseId.NONE));
    }
    return new ConfigFolder("config/shop/", keys);
  }
}
