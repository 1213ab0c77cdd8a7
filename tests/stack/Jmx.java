import java.util.ArrayList;
import java.util.Map;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Jmx URL NAME:PASSWORD... prints "admitted" or "refused" for each login. An empty one is anonymous. */
class Jmx {
    public static void main(String[] arguments) throws Exception {
        var results = new ArrayList<String>();
        for (int i = 1; i < arguments.length; i++) {
            Map<String, Object> login = arguments[i].isEmpty() ? Map.of() : Map.of(JMXConnector.CREDENTIALS, arguments[i].split(":", 2));
            try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(arguments[0]), login)) {
                connector.getMBeanServerConnection().getMBeanCount();
                results.add("admitted");
            } catch (SecurityException e) {
                results.add("refused");
            }
        }
        System.out.println(String.join(" ", results));
    }
}
