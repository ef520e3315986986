package dev.rondo.etcd.spring;

import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/** The live record of the tests. */
@Validated
@ConfigurationProperties("limits")
record ShopLimits(
    @DefaultValue("1") @Min(1) int min,
    @DefaultValue("10") int max,
    @DefaultValue List<String> hosts,
    @DefaultValue Map<String, String> labels) {
  ShopLimits {
    if (min > max) {
      throw new IllegalArgumentException(min + " exceeds " + max);
    }
  }
}
