package io.pinfold.server.admin;

import io.pinfold.server.engine.EngineView;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanException;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import org.jspecify.annotations.Nullable;

/**
 * A bean whose values are read when somebody asks. Those whose names begin with a small letter are operations, as in ZooKeeper.
 * Thread-safe.
 */
final class ReadOnlyBean implements DynamicMBean {
    private static final int TIMEOUT_SECONDS = 10;

    private final AdminHttpServer.Member member;
    private final Function<EngineView, Map<String, Object>> values;
    /** Read once: after a change of the leader, the node loop has other things to do than to read values for a registration. */
    private volatile @Nullable MBeanInfo info;

    /** @param values reads all of them on the node loop */
    ReadOnlyBean(AdminHttpServer.Member member, Function<EngineView, Map<String, Object>> values) {
        this.member = member;
        this.values = values;
    }

    private Map<String, Object> read() throws MBeanException {
        try {
            return member.ask((view, nowNanos) -> values.apply(view)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MBeanException(e, "The call was interrupted");
        } catch (ExecutionException | TimeoutException e) {
            throw new MBeanException(e, "The server does not answer");
        }
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException, MBeanException {
        Object value = read().get(name);
        if (value == null) {
            throw new AttributeNotFoundException("There is no attribute " + name);
        }
        return value;
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        AttributeList found = new AttributeList();
        try {
            Map<String, Object> known = read();
            for (String name : names) {
                if (known.containsKey(name)) {
                    found.add(new Attribute(name, known.get(name)));
                }
            }
        } catch (MBeanException unanswered) {
            return found; // what is missing could not be read: so it is agreed for this method
        }
        return found;
    }

    @Override
    public @Nullable Object invoke(String operation, Object @Nullable [] arguments, String @Nullable [] signature)
            throws MBeanException {
        return read().get(operation);
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException(
                attribute.getName() + " cannot be changed over JMX; use the configuration");
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        MBeanInfo known = info;
        if (known == null) {
            try {
                known = describe(read());
                info = known;
            } catch (MBeanException unanswered) {
                return describe(Map.of());
            }
        }
        return known;
    }

    private static MBeanInfo describe(Map<String, Object> known) {
        List<MBeanAttributeInfo> attributes = new ArrayList<>();
        List<MBeanOperationInfo> operations = new ArrayList<>();
        known.forEach((name, value) -> {
            // ZooKeeper's interfaces have primitive types.
            String type = MethodType.methodType(value.getClass())
                    .unwrap()
                    .returnType()
                    .getName();
            if (Character.isLowerCase(name.charAt(0))) {
                operations.add(new MBeanOperationInfo(name, name, null, type, MBeanOperationInfo.INFO));
            } else {
                attributes.add(new MBeanAttributeInfo(name, type, name, true, false, false));
            }
        });
        return new MBeanInfo(
                ReadOnlyBean.class.getName(),
                "A Pinfold server",
                attributes.toArray(MBeanAttributeInfo[]::new),
                null,
                operations.toArray(MBeanOperationInfo[]::new),
                null);
    }
}
