package dev.rondo.etcd.spring.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class KnownPropertyTest {
  @Test
  void knowsExactlyThePropertiesOfTheIdeMetadata() throws IOException {
    String json =
        Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));

    assertThat(JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("properties"))
        .map(property -> property.getAsJsonObject().get("name").getAsString())
        .filteredOn(name -> name.startsWith("rondo."))
        .containsExactlyInAnyOrderElementsOf(
            KnownProperty.ALL.stream().map(known -> known.name().toString()).toList());
  }
}
