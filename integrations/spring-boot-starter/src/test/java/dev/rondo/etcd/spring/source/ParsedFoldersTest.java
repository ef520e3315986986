package dev.rondo.etcd.spring.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

class ParsedFoldersTest {
  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "\uFEFF%s", "\uFEFF%s\r\n"})
  void acceptsAByteOrderMarkAndAFinalLineBreakInValuesAndFiles(String saved) {
    var source =
        parse(
            folder(
                "a", saved.formatted("é€😀"),
                "data.yaml", saved.formatted("b: é€😀\r\nc: é€😀"),
                "data.properties", saved.formatted("d=é€😀\r\ne=é€😀")));

    assertThat(valuesOf(source))
        .containsOnlyKeys("a", "b", "c", "d", "e")
        .values()
        .containsOnly("é€😀");
  }

  @Test
  void keepsSpacesAndInnerLineEnds() {
    assertThat(valuesOf(parse(folder("a", " x\r\ny \n")))).containsEntry("a", " x\r\ny ");
  }

  @Test
  void slashesAreDotsExceptInBracketsAndFolderMarkersAreSkipped() {
    var source = parse(folder("", "", "a/", "", "a/b", "", "a/c[/x/y]/d", "1", "data", ""));

    assertThat(valuesOf(source)).containsOnlyKeys("a.b", "a.c[/x/y].d");
    assertThat(source.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a..b | secret | not a property name",
        "a[0 | secret | not a property name",
        "a/ | secret | not a property name",
        "read me | secret | not a property name",
        "rondo/etcd/password | secret | read before the import",
        "rondo.etcd.config.watch | secret | read before the import",
        "spring.profiles.active | secret | read before the import",
        "data | spring.config.import: secret | read before the import"
      })
  void ignoresAKeyThatCanHaveNoEffectWithAWarning(String key, String value, String reason) {
    ParsedFolders parsed = parse(folder(key, value, "größe", "1"));

    assertThat(valuesOf(parsed)).containsOnlyKeys("größe");
    assertThat(parsed.warnings())
        .singleElement()
        .asString()
        .contains("config/shop/" + key, "revision 7", "is ignored", reason)
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "data.json, 1",
    "shop.yml, 1",
    "application-prod.properties, 1",
    "bootstrap.yaml, 1",
    "export.json, 0",
    "audit.properties, 0",
    "rondo.etcd.registry.metadata.zone, 0"
  })
  void warnsIfAKeyLooksLikeAConfigFileButIsReadAsOneProperty(String key, int warnings) {
    ParsedFolders parsed = parse(folder(key, "a: b"));

    assertThat(valuesOf(parsed)).isEqualTo(Map.of(key, "a: b"));
    assertThat(parsed.warnings())
        .hasSize(warnings)
        .allSatisfy(each -> assertThat(each).contains(key, "one property", "data.yaml"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data | a=secret | belongs in data.properties",
        "data | [secret] | not a YAML mapping",
        "data | {a: secret, a: b} | not valid YAML",
        "data | a: &secret [*secret] | not valid YAML",
        "data | a: !!int secret | not valid YAML",
        "data.properties | a=\\usecret | not a valid properties file"
      })
  void rejectsAnUnparsableFileAndReportsItsKeyButNotItsValue(
      String key, String value, String reason) {
    assertThatThrownBy(() -> parse(folder(key, value)))
        .hasMessageContainingAll("config/shop/" + key, "revision 7", reason)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @Test
  void resolvesAConditionWithTheValuesOfTheEnvironment() {
    ConfigFolder folder =
        folder("data", "spring.config.activate.on-profile: ${region}\nregion: ${region:us}");
    List<PropertySource<?>> arguments =
        List.of(new MapPropertySource("arguments", Map.of("region", "eu")));

    var parsed = new ParsedFolders(List.of(folder), arguments, document -> true);

    assertThat(valuesOf(parsed)).containsKey("region");
  }

  @Test
  void refusesUtf16() {
    assertThatThrownBy(() -> parse(folder("a", "x\0y\0"))).hasMessageContaining("not UTF-8 text");
  }

  @Test
  void refusesTwoKeysForOneProperty() {
    assertThatThrownBy(() -> parse(folder("a.b", "1", "a/b", "2")))
        .hasMessageContainingAll("shop/a.b", "shop/a/b");
  }

  @Test
  void aWarningAboutALongMultilineKeyFitsOnOneShortLine() {
    assertThat(parse(folder("a\n".repeat(10_000), "1")).warnings().get(0))
        .hasLineCount(1)
        .hasSizeLessThan(400);
  }

  private static Map<String, Object> valuesOf(ParsedFolders parsed) {
    Map<String, Object> values = new HashMap<>();
    parsed.sources().forEach(source -> source.getSource().forEach(values::putIfAbsent));
    return values;
  }

  private static ParsedFolders parse(ConfigFolder folder) {
    return new ParsedFolders(List.of(folder), List.of(), document -> true);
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
    return new ConfigFolder(new FolderName("config/shop/", false), keys);
  }
}
