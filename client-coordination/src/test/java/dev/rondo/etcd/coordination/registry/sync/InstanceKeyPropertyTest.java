package dev.rondo.etcd.coordination.registry.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.testing.parser.ParserContract;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

class InstanceKeyPropertyTest extends ParserContract {
  private static final Pattern SERVICE_AND_ID = Pattern.compile("(?s)(.*[^/])/([^/]+)");

  @Override
  protected List<byte[]> samples() {
    return utf8("shop/1", "eu/shop/[::1]:80", "/büro/😀", "a//b/");
  }

  @Override
  protected void check(byte[] input) {
    String path = new String(input, UTF_8);
    Matcher parts = SERVICE_AND_ID.matcher(path);
    boolean isInstance = Arrays.equals(path.getBytes(UTF_8), input) && parts.matches();

    for (String root : List.of("", "services/", "ü😀/")) {
      Bytes key = Bytes.utf8(root).append(Bytes.of(input));
      Optional<InstanceKey> parsed = InstanceKey.parse(root, key);

      if (isInstance) {
        assertThat(parsed).contains(new InstanceKey(parts.group(1), parts.group(2)));
        assertThat(parsed.orElseThrow().below(root)).isEqualTo(key);
        assertThat(InstanceKey.range(root, parts.group(1)).contains(key)).isTrue();
      } else {
        assertThat(parsed).isEmpty();
      }
    }
  }
}
