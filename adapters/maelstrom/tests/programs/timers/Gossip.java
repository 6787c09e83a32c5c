import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A broadcast on a pool of threads, which also gossips. With `gives-up`, it stops that after two seconds. */
public final class Gossip {
    private static final Set<Integer> KNOWN = new ConcurrentSkipListSet<>();
    private static final ScheduledExecutorService POOL = Executors.newScheduledThreadPool(2);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static long end = Long.MAX_VALUE;

    private Gossip() {}

    /** Returns a string, a number or a list of them, without quotes and brackets. Java has no parser for JSON. */
    private static String field(String line, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(\\[[^]]*|[^,}]*)").matcher(line);
        return found.find() ? found.group(1).replaceAll("[\\[\" ]", "") : "";
    }

    private static void send(String from, String to, String type, String more) {
        String format = "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s\"%s}}";
        System.out.println(String.format(format, from, to, type, more));
    }

    private static void gossip(String me, String[] nodes) {
        send(me, nodes[RANDOM.nextInt(nodes.length)], "gossip", ",\"all\":" + KNOWN);
        if (System.currentTimeMillis() < end) {
            POOL.schedule(() -> gossip(me, nodes), 100 + RANDOM.nextInt(200), TimeUnit.MILLISECONDS);
        }
    }

    private static void handle(String line) {
        String type = field(line, "type");
        String me = field(line, "dest");
        for (String value : (field(line, "message") + field(line, "all")).split(",")) {
            if (!value.isEmpty()) {
                KNOWN.add(Integer.valueOf(value));
            }
        }
        if (!type.equals("gossip")) {
            String messages = type.equals("read") ? ",\"messages\":" + KNOWN : "";
            send(me, field(line, "src"), type + "_ok", ",\"in_reply_to\":" + field(line, "msg_id") + messages);
        }
        if (type.equals("init")) {
            gossip(me, field(line, "node_ids").split(","));
        }
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length > 0) {
            end = System.currentTimeMillis() + 2000;
        }
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> POOL.execute(() -> handle(line)));
    }
}
