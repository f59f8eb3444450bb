create table if not exists products (
    name varchar(100) primary key, stock int not null, token bigint not null, version bigint not null);
create table if not exists totals (product varchar(100) primary key, shipped int not null);
create table if not exists orders (
    id varchar(100) primary key, product varchar(100) not null, units int not null, status varchar(10) not null);
create index if not exists orders_by_status on orders (status);
create table if not exists reports (
    product varchar(100), slot bigint, stock int not null, primary key (product, slot));

insert into products select name, 1000000, 0, 0 from (values ('tea'), ('coffee')) as offered (name)
    where name not in (select name from products);
insert into totals select name, 0 from products where name not in (select product from totals);
