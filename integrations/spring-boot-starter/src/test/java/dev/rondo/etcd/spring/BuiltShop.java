package dev.rondo.etcd.spring;

import java.util.List;

/** The application of {@link AheadOfTimeTest}. Spring needs its main class at the top level. */
public final class BuiltShop {
  private BuiltShop() {}

  public static void main(String[] arguments) {
    try (Shop shop = Shop.on(List.of()).run(arguments).getBean(Shop.class)) {
      String change = shop.property("change");
      if (change != null) {
        shop.etcd().kv().put("config/shop/limits.max", change);
        shop.awaitMax(Integer.parseInt(change));
      }
      System.out.println("the limit is " + shop.limits().max());
    }
  }
}
