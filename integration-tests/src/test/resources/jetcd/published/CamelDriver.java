import io.etcd.jetcd.kv.GetResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.etcd3.Etcd3Constants;
import org.apache.camel.component.etcd3.processor.aggregate.Etcd3AggregationRepository;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.support.DefaultExchange;

/** Camel's producer, consumer and aggregation repository. */
public class CamelDriver extends Driver {
  private final CamelContext camel = new DefaultCamelContext();
  private ProducerTemplate producer;
  private Etcd3AggregationRepository aggregates;
  private String root;
  private String uri;

  @Override
  void start(String endpoint, String root) throws Exception {
    this.root = root;
    uri = "etcd3:" + root + "?endpoints=" + endpoint;
    camel.start();
    producer = camel.createProducerTemplate();
    send("set", "/first", "1");
    RouteBuilder.addRoutes(
        camel,
        routes ->
            routes
                .from("etcd3:" + root + "/watched?prefix=true&fromIndex=1&endpoints=" + endpoint)
                .process(
                    change ->
                        heard(change.getIn().getHeader(Etcd3Constants.ETCD_PATH, String.class))));
    aggregates = new Etcd3AggregationRepository(root + "/aggregates", endpoint);
    aggregates.start();
  }

  @Override
  void addCalls(String round, Map<String, Callable<Boolean>> calls) {
    calls.put("get", () -> get("/first").equals("1"));
    calls.put(
        "set", () -> send("set", "/" + round, round) != null && get("/" + round).equals(round));
    calls.put("delete", () -> send("delete", "/missing", "") != null);
    calls.put(
        "consume",
        () -> send("set", "/watched/" + round, "") != null && hears(root + "/watched/" + round));
    calls.put(
        "aggregate",
        () -> {
          Exchange exchange = new DefaultExchange(camel);
          exchange.getIn().setBody(round);
          aggregates.add(camel, round, exchange);
          return aggregates.get(camel, round).getIn().getBody().equals(round);
        });
  }

  private String get(String key) {
    GetResponse found = (GetResponse) send("get", key, "");
    return found.getKvs().get(0).getValue().toString(StandardCharsets.UTF_8);
  }

  private Object send(String action, String key, String value) {
    return producer.requestBodyAndHeaders(
        uri,
        value,
        Map.of(Etcd3Constants.ETCD_ACTION, action, Etcd3Constants.ETCD_PATH, root + key));
  }
}
