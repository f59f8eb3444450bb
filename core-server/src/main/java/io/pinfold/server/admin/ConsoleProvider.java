package io.pinfold.server.admin;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.pinfold.AuthId;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.tls.netty.TlsReadyHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Brings the pages for operators, which are in a module of their own; found by {@link java.util.ServiceLoader}. */
public interface ConsoleProvider {
    /** Below this path the console answers. */
    String PATH = "/console";

    /**
     * What a console needs to know. Immutable.
     *
     * @param info what does not change while the member runs
     * @param member answers questions
     * @param people who may log in
     * @param isWritable whether operators may change anything
     * @param isRemote whether other machines reach the console, so that everybody has to log in
     */
    record Host(MemberInfo info, AdminHttpServer.Member member, People people, boolean isWritable, boolean isRemote) {}

    /**
     * Where a request comes from. Immutable.
     *
     * @param address the address of the person
     * @param certificate what the browser showed; null for nothing
     */
    record Visitor(String address, @Nullable X509Certificate certificate) {
        /** {@return who is at the other end of a connection} */
        public static Visitor of(ChannelHandlerContext context) {
            InetSocketAddress from = (InetSocketAddress) context.channel().remoteAddress();
            return new Visitor(from.getAddress().getHostAddress(), TlsReadyHandler.certificateOf(context));
        }
    }

    /** Decides by the rules for clients who a person is, and connects clients that act for one. Thread-safe. */
    interface People {
        /** {@return whether people can log in with a user name and a password} */
        boolean havePasswords();

        /** {@return why a person cannot log in, and what to configure; empty if the person can} */
        String obstacle(Visitor visitor);

        /** {@return whether clients are served that proved nothing but their address} */
        boolean areServedUnknown();

        /**
         * {@return who a person is, besides the address; nobody if the server does not know this user and password}
         *
         * @param user empty to use the certificate alone
         */
        List<AuthId> identify(Visitor visitor, String user, String password);

        /**
         * Connects a client that acts for a person. Called on the client's loop.
         *
         * @param proven who the person is, besides the address
         * @param loop the client's loop, which calls the listener
         */
        ServerConnection connect(String address, List<AuthId> proven, Executor loop, ServerConnectionListener listener);

        /** {@return where a person's own client can connect to this member, without TLS if possible; null while it starts} */
        @Nullable
        InetSocketAddress clientAddress();

        /** Writes to the audit log, if it is to have such lines. */
        void audit(AuditLine.Kind kind, AuditLine line, AuditLine.Result result);
    }

    /** Makes the console of one member. */
    Console open(Host host);

    /** The pages of one member. Confined to the thread of the port for operators, which it must not block. */
    interface Console extends AutoCloseable {
        /** {@return how long the body of a request may be, in bytes} */
        int longestBody();

        /**
         * Answers a request.
         *
         * @param context the connection, for what goes on after the answer, as a stream of events does
         * @param request valid until this method returns
         * @return the answer; never completes if the console writes to the connection itself
         */
        CompletableFuture<FullHttpResponse> answer(ChannelHandlerContext context, FullHttpRequest request);

        /** Frees everything. Any thread. */
        @Override
        void close();
    }
}
