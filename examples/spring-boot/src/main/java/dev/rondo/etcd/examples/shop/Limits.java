package dev.rondo.etcd.examples.shop;

import jakarta.validation.constraints.Min;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/**
 * What operators may change while the shop runs, in keys like {@code config/shop/limits.max-items}.
 */
@Validated
@ConfigurationProperties("limits")
record Limits(@DefaultValue("1") @Min(1) int minItems, @DefaultValue("10") @Min(1) int maxItems) {
  boolean allow(int items) {
    return items >= minItems && items <= maxItems;
  }
}
