package dev.rondo.etcd.examples.shop;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.Live;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Stores the orders that are within the current limits. */
@RestController
class Orders {
  private final Etcd etcd;
  private final Live<Limits> limits;

  Orders(Etcd etcd, Live<Limits> limits) {
    this.etcd = etcd;
    this.limits = limits;
  }

  @GetMapping("/limits")
  Limits limits() {
    return limits.get();
  }

  @PutMapping("/orders/{id}")
  ResponseEntity<Void> order(@PathVariable long id, @RequestParam int items) {
    if (!limits.get().allow(items)) {
      return ResponseEntity.badRequest().build();
    }
    etcd.kv().put("orders/" + id, Integer.toString(items));
    return ResponseEntity.noContent().build();
  }
}
