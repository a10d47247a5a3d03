var dd=Symbol.for("holdfast"),Ye=class extends Error{constructor(e,n={}){super(e,n),Object.assign(this,n),Object.defineProperty(
this,dd,{value:!0})}static[Symbol.hasInstance](e){return wb(e,this)}},ut=class extends Ye{name="LockTimeoutError";code="\
TIMEOUT"},ud=new WeakMap,cn=class extends Ye{name="LockLostError";code="LOST";constructor(e,{result:n,...r}={}){super(e,
r),ud.set(this,n)}get result(){return ud.get(this)}},co=class extends Ye{name="LockBackendError";code="BACKEND"},w=class extends Ye{name="\
LockOptionsError";code="OPTIONS"},lo=class extends Ye{name="LockClosedError";code="CLOSED"};function wb(t,e){if(Object.prototype.
isPrototypeOf.call(e.prototype,Object(t)))return!0;if(!de(t))return!1;let n=Object.getPrototypeOf(e)===Ye;return e===Ye||
n&&Reflect.construct(e,[""]).code===t.code}function de(t,e){let{[dd]:n,code:r}=Object(t);return n===!0&&(!e||typeof e=="\
number"||r===e)}var pc=class{#e;constructor(e){this.#e=e}cancel(){this.unref(),clearTimeout(this.#e)}unref(){this.#e?.unref?.()}};function md(t){
return[0,1,2,3,4,5,6,7].map(e=>Math.floor(t/64**e)%64)}function bb(t){let e=[...md(Date.now()),...md(performance.now()*1e6)],
n=crypto.getRandomValues(new Uint8Array(t));for(let r=0;r<t;r++)n[r]=n[r]^e[r%e.length];return n}var Qn={now:()=>Date.now(),
monotonic:()=>performance.now(),timer:(t,e)=>new pc(setTimeout(e,Math.min(Math.max(t,0),2147483647))),random:()=>Math.random(),
randomBytes:bb};var q="0.6.0",Ae='Keep one version of holdfast, and run "npm ls holdfast" to find the other';function Eb(t){return t("defineCommand")?"ioredis":t("createScript")?"upstash":t("sendCommand")?t("EVAL")?"node-redis":"\
command":(t("customCommand")||t("send"))&&t("get")?"command":void 0}function ps(t){if(Array.isArray(t))throw new w('Expe\
cted an adapter but got an array. Pass one adapter, such as ioredis(client), or combine several with "holdfast/quorum".');
let e=r=>typeof Object(t)[r]=="function",n=Eb(e);if(n){let r=n==="upstash"?"upstash(client)":"the adapter";throw new w(`\
Expected an adapter but got a raw client. Wrap it in ${r} from "holdfast/${n}".`)}if(!e("set")||!e("eval"))throw new w("\
Expected an adapter. Call the one for your backend and pass its result, such as ioredis(client), durableObject(env.LOCKS\
), upstash.fromEnv(env), database(pool) or memory().");return yc(t),t}function yc({holdfastVersion:t=q}){if(t!==q)throw new w(
`holdfast ${q} cannot use an adapter or a quorum from holdfast ${t}. ${Ae}.`)}var Fe={min:100,max:1e3,factor:1.12,jitter:.5},kb=5;function Yn(t,e,n){let r=Math.min(n.max,n.min*n.factor**(t-1));return wc(
Math.min(n.max,gc(r,e,n)))}function gc(t,e,{jitter:n}=Fe){return t*(1+n*(2*e-1))}function wc(t){return Math.max(kb,Number(
t)||0)}var Rb={ms:1,s:1e3,m:6e4,h:36e5},Sb=[[/^(|ms|msecs?|milliseconds?)$/i,1],[/^(s|secs?|seconds?)$/i,1e3],[/^(m|mins?|minutes?)$/i,
6e4],[/^(h|hrs?|hours?)$/i,36e5],[/^(d|days?)$/i,864e5],[/^(w|weeks?)$/i,7*864e5]];function Nt(t){let[,e,n=""]=/^(\d+|\d*\.\d+) *([a-z]*)$/i.
exec(t.trim())??[],[,r=Number.NaN]=Sb.find(([s])=>n!=="M"&&s.test(n))??[],o=Number(e)*r;return o===1/0?Number.NaN:Number.
isInteger(o)?o:Number(o.toFixed(3))}function ys(t){return Number.isNaN(Number(t))}var Tb=[1800,3600,7200,21600,43200,86400,
604800,2592e3];function gs(t){return typeof t!="number"&&typeof t!="string"?!1:Tb.includes(Number(t))}function ws(t){if(t>
864e5&&t%864e5===0)return`${t/864e5}d`;let[e,n]=Object.entries(Rb).toReversed().find(([,r])=>t>=r&&t%r===0)??["ms",1];return`${t/
n}${e}`}var Ec="t[\\w-]{22}";var kc=new RegExp(`^[.?]?${Ec}(?::|:(\\*|\\d+)(?:\\*(\\d{1,3}))?)?(?: (.*))?$`,"s"),fd="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdef\
ghijklmnopqrstuvwxyz0123456789-_",Ob=528,xb=10;function Ab({limit:t,weight:e}){let n=`:${t===1/0?"*":t}`;return e>1||t===
1?`${n}*${e}`:n}var bs=class{#e;#t=new Uint8Array;#n=0;#r=0;constructor(e){this.#e=e}mint(e,n="",r){let o=this.#e.now();
(this.#n===this.#t.length||Math.abs(o-this.#r)>xb)&&(this.#r=o,this.#t=this.#e.randomBytes(Ob),this.#n=0);let i=[];for(let l=this.#n+
22;this.#n<l;this.#n++)i.push(fd.charCodeAt(this.#t[this.#n]%fd.length));let c=`t${String.fromCharCode(...i)}${r?.isShared?
Ab(r):n}`;return e?`${c} ${e}`:c}},bc="list:";function pd(t){let e=j(t[0]),n=bc+t.map(r=>r.split(" ")[0]).join(",");return e?
`${n} ${e}`:n}function yd(t){if(!t.startsWith(bc))return[t];let[e=""]=t.split(" ",1),n=t.slice(e.length);return e.slice(
bc.length).split(",").map(r=>r+n)}var Rc=t=>t[0]==="t"&&kc.test(t),Xn=t=>t[23]===":",gd=t=>t[0]==="?",Xe=t=>t[0]===".",Es=t=>Xe(
t)&&Rc(t.slice(1)),It=(t,e)=>t===e||t==="?"+e,dt=t=>t.replace(/^[.?]/,""),ks=t=>t.slice(1,9),F=t=>t.slice(0,23),ve="sub(\
1, 23)";function wd(t){let e=/^[.?]?(t[\w-]+)/.exec(t)?.[1];return e?.length===23?e:void 0}var bd="match('^([.?]?)(t[%w_\
-]+)')",j=t=>kc.exec(t)?.[3]||void 0,Ed="match('^[.?]?(t[%w_-]+):?[%d*]* (.*)$')",Rs=t=>/^[.?]?t[\w-]+:/.test(t),Ss="fin\
d('^[.?]?t[%w_-]+:')",ln=(t="")=>/^\??t[\w-]+:0/.test(t),uo="find('^%??t[%w_-]+:0')",hd={isShared:!1,limit:1,weight:1};function me(t){
if(t.length<=24)return hd;let[,e="0",n="1"]=kc.exec(t)??[];return e==="0"?hd:{isShared:!0,limit:e==="*"?1/0:Number(e),weight:Number(
n)}}var kd="match('^t[%w_-]+:(%*?%d*)%*?(%d*)')",Rd=(t,e)=>`.${F(t)}#${e}`,Sd=`'.' .. other:${ve} .. '#' .. number`,Td=t=>`\
t${t}:`,Od="'t' .. fence .. ':'",zn=(t="")=>/^t(\d+):$/.exec(t)?.[1],Ts="match('^t(%d+):$')";var vb="<malformed address> (check its scheme, remove any quotes, which docker run --env-file keeps, and percent-encode \
its password)",_b=/getaddrinfo \w+ |parse URL from |Invalid URL: |includes credentials: |connection string: |for url \((?=\S*password=)/,
Cb=/connect E[A-Z]+ /,Lb=/^\/+[^/]*[:@]/,Pb=/\b\w+:\/\/(<secret>@)?/,Nb=/\[[\da-f:.]+\]/i,Ib=/:(?:\d{0,5}|(\d{4,5}):\1|undefined|NaN|\$[{(]?(?:[A-Z_]+_|PG)?PORT[})]?)(?=[/,"')]|:?$)/g;
function Db(t){let e=t.replace(Pb,"").replace(Nb,"").replace(Ib,"");return/[:@=]/.test(e)}function xd(t,e,n){let r=e.exec(
t);if(!r)return t;let o=r.index+r[0].length,s=t.slice(o),[i=""]=s.trim().split(/\s/,1);return n(i)||/password ?=|"password"/i.
test(s)?t.slice(0,o)+vb:t}function Ad(t){let e=xd(t,_b,Db);return xd(e,Cb,n=>Lb.test(n))}var Mb="(?<=^|[^A-Za-z_-]|\\\\[a-z]|(?:%|\\\\x|\\\\u00)[\\dA-Fa-f]{2})",$b=/^[a-z]+([_-][a-z]+)+$/;function _d(t){let e=new RegExp(
`${Mb}${Ec}(?![\\w-])`,"g");return t.replace(e,n=>$b.test(n)?n:"<token>")}function un(t){return _d(t).replace(/:\/\/[^\s"/?]*@/g,
"://<secret>@").replace(/:\/\/[^\s"']*/g,e=>e.replace(/^.*@/,"://<secret>@")).replace(/(Bearer )[^\s"']+/gi,"$1<secret>")}
function Sc(t){return _d(t).replace(/(password ?= ?)[^\s&]+/gi,"$1<secret>")}function Tc(t){let e=t.indexOf("://"),n=t.lastIndexOf(
"@"),r=e>=0&&n>e;return Sc(r?`${t.slice(0,e)}://<secret>${t.slice(n)}`:t)}var vd=1e3;function Dt(t){return t.length>vd?`${t.
slice(0,vd)}\u2026 (${t.length} characters)`:t}function Jn(t){return t.replace(/(^|[^.])\.+$/,"$1")}function Zn(t){return Dt(
Tc(`${JSON.stringify(t)}`))}var Fb=/([?&](?:_token|authToken)=)[^\s&)]+/g;function A(t,e=3){try{let{message:n,code:r,cause:o,
errors:s}=Object(t),i=o??s?.[0],a=`${n||r||t}`.replace(/, command was:[\s\S]*/,""),c=Ad(un(a)).replace(Fb,"$1<secret>"),
l=i&&e?A(i,e-1):"";return l&&l!=="[object Object]"?`${c}: ${l}`:c}catch{return"an unreadable error"}}var T="+",ie=".",fe="!",er=",",_e=16,Mt=24,mo=8*Mt,Ce=mo-Mt,dn=8,J=3e4,fo=dn+13,ho=32*fo,$t=17e11,Z=1e12,mn=3e3,tr=11e3,
po=tr+1e3,yo=6e4,nr=200,ze=2e4,go=.5,rr=.25,Os=64,Le=1e3,xs="holdfast:flight.",As=257,vs=2147483647,_s="stored",or="ende\
d";var ee="fence.7t5:",te="queue.b0v5:",Ft="result.qdb:",mt="shared.nla:",Oc=[ee,te,Ft,mt],ft=({lock:t,record:e})=>[t,e,te+
t],sr=t=>[...ft(t),mt+t.lock],fn=({lock:t,record:e})=>[t,e,Ft+t];function Cs(t){return xs+Ls(t,(e,n)=>(e*As+n)%vs)}function Ls(t,e,n=0){
let r=n;for(let o=0;o<t.length;o++){let s=t.codePointAt(o);if(s<128){r=e(r,s);continue}let i=1;for(s>2047&&(i=2),s>65535&&
(i=3,o++),r=e(r,65408>>i&255|s>>6*i);i-- >0;)r=e(r,128|s>>6*i&63)}return r}var xc=t=>Ls(t,e=>e+1);function qe(t,e){return typeof t!=
"string"||t.length>e||!t.isWellFormed()?!1:t.length*3<=e||xc(t)<=e}function Ps(t,e){if(!e||!qe(e,1024)||!qe(t,1024))return;
let n=t+e;if(!Oc.some(r=>n.startsWith(r)))return{name:e,lock:n,record:ee+n}}var Cd=5e3,qb=1024*1024,Ac=80;function Hb(t){let e=Tc(t);return e.length<=Ac?JSON.stringify(e):`${JSON.stringify(`${e.slice(
0,Ac)}\u2026`)} (${t.length} characters)`}function vc(t){if(typeof t=="string")return Hb(t);if(typeof t=="bigint")return"\
a BigInt";if(Object(t)!==t)return String(t).slice(0,Ac);let e=Object.prototype.toString.call(t).slice(8,-1);return e==="\
Object"?"an object":e==="Array"?"an array":`a value of type ${e}`}function He(t,e,n){throw new w(`${t} must be ${n}, but\
 got ${vc(e)}.`)}function R(t,e,n){He(`"${t}"`,e,n)}function Ns(t,e,n,r){let o=n.find(s=>Object(e)[s]!==void 0);if(o)throw new w(
`${t}() does not support "${o}". ${r}`)}function Is(t,e){let n=typeof e=="number"||typeof e=="string"?Number(e):0;n>0&&n<
1e3&&R(t,e,`"${n}s" or "${n}ms" (a bare number below 1000 is ambiguous)`)}function hn(t,e){if(Is(t,e),!gs(e))return;let n=Number(
e);R(t,e,`"${n}s" or "${n}ms" (without a unit, this number looks like seconds)`)}function ht(t,e,n,r,o,s,i=String){if(typeof n==
"number"&&n>=r&&n<=o)return n;let a=o===1/0?`of at least ${i(r)}, or Infinity`:`from ${i(r)} to ${i(o)}`;R(t,e,`${s} ${a}`)}
var wo=t=>Number.isSafeInteger(t)||t===1/0?t:void 0;function I(t,e,n,r){let o=typeof e=="string"?Nt(e):e;return ht(t,e,wo(
o),n,r,'a duration (whole milliseconds, or a string such as "250ms", "30s", "5m" or "1h")',ws)}function ir(t){return Is(
"ttl",t),I("ttl",t,20,864e5)}function _c(t,e){let n=Object.getPrototypeOf(Object(t));if(n===Object.prototype||n===null)return;
let r=e.find(o=>o in n&&!Object.hasOwn(Object(t),o));if(r)throw new w(`The option "${r}" is inherited, as from a class's\
 getter. Pass it in a plain object.`)}function Ld({length:t},e){if(!(t>0))throw new w(`With "ifAvailable", the callback \
also runs if the lock is held, so it must declare a parameter for the lease. ${e}`)}function Te(t,e,n){let r=Object.keys(
Object(t)),o=!r.length&&Object.prototype.toString.call(t)!=="[object Object]";typeof t=="function"&&R(e,t,"an object (th\
e callback is the last argument of request)"),(Object(t)!==t||o)&&R(e,t,"an object"),_c(t,n);let s={};for(let i of r){let a=Object(
t)[i];if(a!==void 0){if(!n.includes(i))throw new w(`Unknown option ${vc(e==="options"?i:`${e}.${i}`)}. Valid options: ${n.
join(", ")}.`);s[i]=a}}return s}function Cc(t,e){let n=Ps(t,e);if(n)return n;let r="string of 1 to 1024 bytes";throw(typeof e!=
"string"||!e)&&He("The lock name",e,`a ${r}, such as "invoice:42"`),qe(e,1024)||He("The lock name",e,`a well-formed ${r}`),
new w(`The lock name ${vc(e)} is reserved. With its prefix, it must not start with ${Oc.join(" ")}`)}function Lc(t,e,n=qb){
if(e.length>Cd)throw new w(`A call can have at most ${Cd} names, but got ${e.length}. Pass them in smaller batches, or u\
se one name for all of them.`);let r=0;return Array.from(e,o=>{let s=Cc(t,o);if(r+=xc(s.lock),r<=n)return s;throw new w(
`The names of a call can have at most ${n} bytes in total, including the prefix of each, but these ${e.length} have more\
. Use shorter names, or pass them in smaller batches.`)})}function Je(){return typeof navigator<"u"&&navigator.userAgent==="Cloudflare-Workers"}function Pd(t){let{process:e}=globalThis;
e?.getBuiltinModule?.("cloudflare:workers")?.waitUntil(t)}var bo=1e4,Ub=9e5,Wb=3650*864e5;function Ds(t,{heldBy:e,expires:n=!1}){let{minHold:r=0,ttl:o=3e4}=t,s=Math.max(o,r),{limit:i,
weight:a,isShared:c}=jb(t),l=t.maxHold==null?Math.max(Ub,s):Bb(t,o),u=e==="lease"&&r>0,{renew:d=!n&&!u}=t,{wait:m=bo,maxAttempts:f=1/0,
retry:h=Fe,fence:y=!0}=t;return{wait:m,maxOutage:t.maxOutage,maxAttempts:f,retry:h,renew:d,fence:y,fair:t.fair,owner:t.owner,
signal:t.signal,waitUntil:t.waitUntil??(Je()?Pd:void 0),skipIfHeld:t.skipIfHeld,ifAvailable:!!(t.ifAvailable||t.skipIfHeld),
ttl:s,minHold:r,maxHold:l,heldBy:e,isMaxHoldDefault:t.maxHold==null,limit:i,weight:a,isShared:c,steal:t.steal??!1,commandTimeout:Math.
min(t.commandTimeout??5e3,s),recordTtl:s+(l===1/0?864e5:Math.min(l,Wb))+36e5}}function jb(t){let{mode:e,limit:n=e==="sha\
red"?1/0:1,weight:r=1,steal:o}=t,s=t.weight!==void 0,i=s||n>1;if(i&&(o||e==="exclusive")){let a=o?"steal: true":'mode: "\
exclusive"';throw new w(`${a} allows only one holder. Remove ${s?'"weight"':'"limit" or "mode"'}.`)}if(s&&t.limit===void 0)
throw new w('"weight" is a number of permits. Add "limit", the number of permits that the lock has.');return r>n&&R("wei\
ght",r,`at most "limit", which is ${n}`),{limit:n,weight:r,isShared:i}}function Bb(t,e){let n=I("maxHold",t.maxHold,1,1/0);
if(n>=e)return n;let r=ws(e);return t.ttl!==void 0&&R("maxHold",t.maxHold,`no shorter than "ttl", so at least ${r}`),ys(
t.maxHold)||R("maxHold",t.maxHold,`"${n}s" or "${n}ms" (below ${r}, it needs a unit)`),n}function Nd(t,{retry:e},n){let r=typeof e==
"function"?e(t):Yn(t,n.random(),e);return typeof r=="string"?Nt(r)||Number(r):r}function pt({ifAvailable:t,wait:e}){return!t&&
e>0}function yt(t){return t.maxOutage!==void 0&&!pt(t)}function Ms(t,e){let{commandTimeout:n,maxAttempts:r}=t,o=yt(t)?1/0:
e;return Math.max(Math.min(o,r*n),n)}var b=class extends Error{name="AdapterError";constructor(e,n={}){super(e,n);let{cause:r,...o}=n;Object.assign(this,o)}},
Pc=t=>Object(t).name==="AdapterError";function Ze(t){if(Pc(t))return t;let{definitive:e,hint:n}=Object(t);return{definitive:e===
!0,hint:typeof n=="string"?n:void 0}}var Gb=/is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/,
Kb={hint:"The client failed, which an outage can also cause. If this persists, check its version, its options and its ad\
apter",isPermanent:!1},Id="Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS",Dd="\
Enable TLS on the server, or connect without it",Vb=[[/^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
Id,!0],[/invalid peer certificate|certificate is not trusted/,Id,!0],[/server does not support SSL/,Dd,!0],[/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /,
Dd,!1],[/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,"Use a TLS version that the client and server both suppor\
t",!0],[/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /,"Check the URL",!0]];function Eo(t){let{name:e,code:n,message:r}=Object(t);
return e==="ReferenceError"||e==="TypeError"&&(Gb.test(r)||/^ERR_INVALID_ARG/.test(n))}function ar(t){try{if(Eo(t))return Kb;
for(let e=t,n=0;e&&n<4;n++){let{code:r,message:o,cause:s,sourceError:i,errors:a}=Object(e),c=Vb.find(([l])=>l.test(`${r}\
 ${o}`));if(c)return{hint:c[1],isPermanent:c[2]};e=s??i??a?.[0]}}catch{}}var Qb=/\b(HTTP|status:?) 429\b|too many requests|temporarily rate-limited/i,Yb=1e3,Xb=["rate-limited","unanswered","blo\
cked","overtaken"],D=class extends Error{name="FailureError";failure;constructor(e){super(e.text),this.failure=e}};function ke(t){
return{kind:"timeout",text:`did not respond within ${Math.round(t)} ms`,hint:"",refused:!1,retryable:!0,situation:"unans\
wered"}}function zb(t){let{digest:e,code:n,$$typeof:r}=Object(t);return typeof e=="string"||n==="NEXT_STATIC_GEN_BAILOUT"||
typeof r=="symbol"}function S(t,e=n=>({text:n})){if(Object(t).name==="FailureError")return t.failure;let{text:n,known:r}=e(
Jn(A(t)));if(zb(t))return{kind:"control-flow",text:n,hint:"",refused:!0,retryable:!1,controlFlow:t};let o=Ze(t),s=Zb(t,o,
r),i=o.retryAfter===1/0,a=Jb(o,n),c=a==="rate-limited"?Yb:o.retryAfter;return{...s,text:n,hint:un(o.hint??"")||s.hint,retryAfter:i?
void 0:c,endsWait:i,situation:a,marks:o.marks}}function Jb({kind:t,retryAfter:e},n){let r=!e&&Qb.test(n);return Xb.find(
o=>o===t)??(r?"rate-limited":void 0)}function Zb(t,e,n){if(e.kind==="permanent")return{kind:"permanent",hint:"",refused:!1,
retryable:!1};if(e.definitive)return n??{kind:"unknown",hint:"",refused:!0,retryable:!!e.retryAfter};let r=ar(t);return r?.
isPermanent?{kind:"permanent",hint:r.hint,refused:!1,retryable:!1}:r?{kind:"configuration",hint:r.hint,refused:!1,retryable:!0}:
n||{kind:"unknown",hint:"",refused:!1,retryable:!0}}function $s(t,e){let n=JSON.stringify(e).slice(1,-1),r=t.text.replaceAll(
e,"<result>").replaceAll(n,"<result>");return new D({...t,text:r})}var cr=t=>t>1e15;function he(t){return{mono:t.monotonic(),wall:t.now()}}function qt(t,{mono:e,wall:n}){return Math.max(t.monotonic()-e,t.
now()-n)}var eE=/^(0|[1-9]\d{0,15})$/;function Fs(t){let e=typeof t=="string"&&eE.test(t)?Number(t):t;if(!(typeof e!="nu\
mber"||!Number.isSafeInteger(e)))return e>=0?e:void 0}var Md=t=>typeof t=="string"&&t[0]==="=";function tE(t){let e=Fs(t)??
0;return e===1?["freed",-1,"","="]:cr(e)?["granted",Number.MAX_SAFE_INTEGER,e,"="]:t}function $d(t,{outcomes:e,numbers:n,
texts:r,counted:o},{mono:s,wall:i}){let a=Array.isArray(t)?t:tE(t);if(!Array.isArray(a)||!e.includes(a[0]))throw V(t);let c=a[0],
l=r?.[c]??"owner",u=o?.includes(c),d=Fd(a,u?5:4);if(!d)throw V(l==="result"?[c]:t);let m={outcome:c,left:d.left,fence:void 0,
owner:void 0,mono:s,wall:i};return m[n?.[c]??"fence"]=d.number,m[l]=d.text,u&&(m.waiters=d.waiters),m}function Fd(t,e){let[
,n,r,o,s=0]=t;if(t.length!==e||!Md(o))return;let i=n===-1||n==="-1"?-1:Fs(n);if(i===void 0)return;let a=Fs(r);if(r!==""&&
!a)return;let c=Fs(s);if(c!==void 0)return{left:i,number:a,text:o.slice(1),waiters:c}}function qd(t){return Array.isArray(
t)&&Fd(t,t.length)!==void 0}function Ic(t){return Array.isArray(t)&&t.every(Md)}function Dc(t){if(!Ic(t))throw V(t);return t.
map(e=>e.slice(1))}function V(t){return new Error(`unexpected response: ${un(`${JSON.stringify(t)}`).slice(0,80)}`)}function Ht(t){return t-t/100-2}function lr(t){return Math.min(t/10,25)}function Hd(t,e,{ttl:n,renew:r}){let o=r?n/10:lr(
n);return Ht(e.left)-qt(t,e)>o}function Ud({ttl:t,renew:e,commandTimeout:n}){return Math.max(n,e?t*2/3:t/3)}var pn=class{mono;#e;#t;constructor(e,n=-1/0){
this.mono=n,this.#e=n,this.#t=e}left(e=he(this.#t)){return Math.min(this.mono-e.mono,this.#e-e.wall)}limitTo(e){this.mono=
Math.min(this.mono,e.mono),this.#e=Math.min(this.#e,e.#e)}extend({mono:e,wall:n},r){let o=he(this.#t),s=Math.min(e-o.mono,
n-o.wall)+r;return s>this.left(o)&&(this.mono=e+r,this.#e=n+r),s}};function ko(t,e,n){let r=t.timer(e,()=>{r=t.timer(0,n)});return{cancel:()=>r.cancel()}}function M(t,e,n,r){return new Promise(
(o,s)=>{let i,a=!1,c=u=>{l(),s(u)},l=()=>{a=!0,i?.cancel(),r?.abandon===c&&(r.abandon=void 0)};if(n.then(u=>{l(),o(u)},c),
r?.cancelled)return s(r.cancelled.reason);r&&(r.abandon=c),i=ko(t,e,()=>c(new D(ke(e)))),a&&i.cancel()})}function gt(t,e,n,r){
return new Promise((o,s)=>{if(n.cancelled)return s(n.cancelled.reason);let i=l=>{c.cancel(),s(l)},a=()=>{c.cancel(),n.abandon===
i&&(n.abandon=void 0),o()},c=t.timer(e,a);n.abandon=i,r?.(a)})}var nE={unknown:[1,6,12,24],single:[6,12,24],pool:[1]},Ut=class{#e;#t;#n=0;#r=!1;constructor(e,n){this.#e=n,this.#t=rE(e)}startRelease(){
this.#r=!1}send(e,n){let{clock:r,cancellation:o,startedAt:s,sentAt:i=s,endsAt:a}=n;if(o?.cancelled)return Promise.reject(
o.cancelled.reason);let c=Math.max(1,Math.min(this.#e-(i-s),a-i)),l=this.#s(e,n,c);return M(r,c,l,o).catch(u=>(this.#i(u,
o),this.#o(l,e,n)))}async#o(e,n,r){let{clock:o,cancellation:s,startedAt:i,repeatsInPlace:a,lastRepeatAt:c=1/0}=r,l=e,u=i+
this.#a,d=a?r.endsAt:Math.min(r.endsAt,u),m=Math.min(i+this.#e,d);for(;m<d;){let f=Math.max(m,o.monotonic());if(f>=d||r.
onOverdue?.()==="give up")break;s?.throwIfCancelled(),m=Math.min(f+this.#e,d);let h=f<=c&&m>c;(f>=u||h)&&(this.#r=!0,l=oE(
l,this.#s(n,r,m-f)),u=f+this.#a);try{return await M(o,m-f,l,s)}catch(y){this.#i(y,s)}}throw this.#r=!0,new D(ke(Math.max(
1,m-i)))}#s(e,{clock:n,endsAt:r,usefulUntil:o=r,onSent:s},i){if(this.#r&&this.#n++,this.#r=!1,this.#n===0)return Wd(e,i,
s);let a=n.monotonic(),c=this.#t==="unknown"?Math.min(this.#a,o-a):0;return Wd(e,Math.max(i,c),s).then(l=>(n.monotonic()-
a<this.#e&&(this.#n=0),l))}#i(e,n){n?.throwIfCancelled();let{kind:r,situation:o}=S(e);if(r!=="timeout")throw o==="unansw\
ered"&&(this.#r=!0),e}get#a(){let e=nE[this.#t];return this.#e*(e[this.#n]??Math.max(...e))}};function Wd(t,e,n){let r;try{
r=Promise.resolve(t(e))}catch(o){r=Promise.reject(o)}return n?.(r),r}function rE({transport:t,handlesLateResponses:e}){if(e)
return"pool";let n=t?.connection;return n==="single"||n==="pool"?n:"unknown"}function oE(t,e){return Promise.race([e,t.catch(
()=>e)])}var sE=38,iE=16*6e4,aE=2e3,cE=1/3,ur=0;function jd({transport:t},{retry:e,defaultRetry:n=Fe,wait:r}){return r<=bo||r>iE||
e!==n?!1:!t?.wakeups&&Je()}function Bd({waited:t,timeLeft:e,requestsSent:n}){if(t<aE)return ur;let r=Math.max(1,sE-n);return Math.
min(t*cE,Math.max(0,e)/r)}function et({emit:t,clock:e},{keys:n,settings:r},{since:o,attempts:s=1,...i}){let a=e.monotonic()-o;t({type:"failed",name:n.
name,ms:a,attempts:s,owner:r.owner,...i})}function pe(){let t;return{promise:new Promise(n=>{t=n}),resolve:t}}function ne(t,e){if(!t)return e;let n=pe();return uE(t,n.promise),lE(e,n.resolve)}async function lE(t,e){try{return await t}finally{
e()}}async function uE(t,e){try{await(typeof t=="function"?t(e):t.waitUntil(e))}catch{}}var wt=()=>new b("cancelled",{definitive:!0}),qs=()=>new b("cancelled"),B=class{cancelled;abandon;cancel(e){this.cancelled??=
{reason:e},this.abandon?.(e)}throwIfCancelled(){if(this.cancelled)throw this.cancelled.reason}};var dE="eval evalsha set get mget del rename pttl pexpire time scan @sortedset",mE=`${ee}* ${te}* ${mt}* and ${Ft}*`,Mc=`\
Grant this user ACL permissions for ${dE}, on this key and on ${mE}`,fE="On Upstash, do not use the read-only token",dr="\
Check that Redis is running and the URL is correct",Gd="Use Redis 6.2 or later",hE="This server does not seem to allow T\
IME in scripts, so only exclusive locks with fence: false work",pE='Run "npx --no-install holdfast doctor" to check that\
 this server is compatible',yE='Connect to the primary. After a failover, reconnect the client, which ioredis does with \
"clientOptions" from holdfast/ioredis',gE=`Check the server's disk. "stop-writes-on-bgsave-error no" keeps the locks wor\
king, but risks the unsaved writes`,Kd=/^(ERR max .*size|HTTP 413)/,wE=[{pattern:/temporarily rate-limited/,kind:"capaci\
ty",hint:"Send fewer requests, or ask Upstash support to lift the limit",retryable:!0,mayHaveWritten:!0},{pattern:/ERR This database has (been suspended|reached)/,
kind:"capacity",hint:"Upgrade the plan of this database, or raise its budget"},{pattern:/^(NOAUTH|WRONGPASS|ERR Protocol.*unauth|ERR (AUTH|invalid password)|Unauthorized|HTTP 40[13])/,
kind:"authentication",hint:"Check the password or token"},{pattern:/^NOPERM.* '(eval|EVAL)/,kind:"no-scripts",hint:`${Mc}\
. ${fE}`},{pattern:/^NOPERM/,kind:"permission",hint:Mc},{pattern:/^(ERR )?(The user executing the script|ACL failure in script)/,
kind:"permission",hint:Mc,mayHaveWritten:!0},{pattern:/command is not allowed from script/,kind:"no-time",hint:hE,mayHaveWritten:!0},
{pattern:/^WRONGTYPE/,kind:"configuration",hint:"This key holds other data. Use a different lock name"},{pattern:/^OOM/,
kind:"capacity",hint:"Free some memory or raise maxmemory, but do not enable eviction, which loses locks"},{pattern:/^ERR DB capacity/,
kind:"capacity",hint:"Delete some keys or upgrade your plan"},{pattern:Kd,kind:"capacity",hint:"Use a shorter lock name \
or a smaller result"},{pattern:/Too many subrequests/,kind:"capacity",hint:'Increase "ttl" for a long job, decrease "wai\
t", or raise the subrequest limit of this Worker'},{pattern:/^ERR max .*requests? limit/,kind:"capacity",hint:"Raise the\
 request quota or poll less often"},{pattern:/^ERR max .*(clients|connections)/,kind:"capacity",hint:"Close some connect\
ions or raise the connection limit",retryable:!0},{pattern:/^(ERR )?unknown( redis)? command called/i,kind:"configuratio\
n",hint:Gd,mayHaveWritten:!0},{pattern:/^(ERR )?unknown command/i,kind:"configuration",hint:Gd},{pattern:/^(MOVED|ASK) /,
kind:"configuration",hint:"This is a Redis Cluster, so use a cluster client"},{pattern:/^CROSSSLOT/,kind:"configuration",
hint:"Use a server that assigns keys to slots as Redis Cluster does"},{pattern:/^DENIED/,kind:"configuration",hint:"Set \
a password on the server"},{pattern:/^MISCONF/,kind:"unavailable",hint:gE,retryable:!0},{pattern:/^NOREPLICAS/,kind:"una\
vailable",hint:"Check that the replicas are connected",retryable:!0},{pattern:/^READONLY/,kind:"unavailable",hint:yE,retryable:!0},
{pattern:/^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY|NOSCRIPT|HTTP 429)/,kind:"unavailable",hint:"Try again later",retryable:!0},
{pattern:/^(ERR )?(syntax error|wrong number of arguments|Error compiling script)/,kind:"permanent",hint:pE,mayHaveWritten:!0},
{pattern:/last fence of this name is too large/,kind:"configuration",hint:`Fix the server's clock, and delete this lock'\
s ${ee} key while the lock is free`,retryable:!0,mayHaveWritten:!0},{pattern:/^HTTP (30\d|40[457]|410)/,kind:"configurat\
ion",hint:"Check the URL",retryable:!0,mayHaveWritten:!0}],bE=/^(Command failed: |ERR Error running script.*?: (?=@user_script)|@user_script: ?\d+: |-)+|( script: (\w+, )?on @user_script:\d+|\sstack traceback:[\s\S]*)$/g;
function Re(t){return S(t,e=>{let n=Jn(e.replace(bE,"")),r=wE.find(({pattern:c})=>c.test(n));if(!r)return{text:n};let{kind:o,
hint:s,retryable:i=!1,mayHaveWritten:a}=r;return{text:n,known:{kind:o,hint:s,retryable:i,refused:!a}}})}function mr(t){let{
kind:e}=S(t);return e==="no-time"||e==="permission"}function fr({kind:t,text:e}){return(t==="unknown"||t==="permanent")&&
e.startsWith("ERR ")}function Vd({text:t}){return/^(NOPERM|MOVED|ASK|CLUSTERDOWN) /.test(t)}function Qd({text:t}){return/slot/i.
test(t)}function Yd({text:t}){return Kd.test(t)}function Hs(t){return/\bTRYAGAIN\b/.test(S(t).text)}var EE=`${dr}. If this persists after a failover, reconnect the client, which ioredis does with "clientOptions" from hol\
dfast/ioredis`;function Xd(t){return typeof t=="string"?un(t):void 0}function $c({server:t,advice:e,sharesProcess:n}={}){
return{server:Xd(t),advice:Xd(e),sharesProcess:n}}function zd(t){let e=(t.servers??[t]).map(({transport:o})=>o&&$c(o)),[
n]=e;return e.every(o=>o?.server===n?.server)&&n||{server:"The quorum",advice:"Check that its servers are running"}}function hr(t,{
hint:e,kind:n}){if(e)return e;let{server:r,advice:o,sharesProcess:s}=zd(t);return o??(r?"Try again later":s&&n==="timeou\
t"?EE:dr)}function Ue(t,e){let n=t.redisErrors===!1?S(e):Re(e);return{...n,hint:hr({transport:t},n)}}function G(t,e,n,r){
let{kind:o,errors:s}=r,i=s?r.text:Dt(r.text),a=Object.assign(new Error(i),r.marks),c=zd(t).server?.replace(/^The /,"the ")??
"Redis",l=o==="timeout"?`: ${c} ${i}`:` on ${c}: ${i}`,u=`Could not ${n} ${JSON.stringify(e)}${l}. ${hr(t,r)}.`;return new co(
u,{lockName:e,cause:a,errors:s??[a]})}var kE={min:50,max:5e3,factor:2,jitter:1},Jd=50,Zd=-1/0;async function We(t,e,n){let{store:r,clock:o,name:s,commandTimeout:i,
cancellation:a=new B,usefulUntil:c,onSent:l}=t,{began:u=o.monotonic(),until:d=u+i,pace:m=new Ut(r,i)}=t,f;for(let h=1;;h++){
let y=f?o.monotonic():u,p=f?d:Math.max(u+i,d);try{return await n(O=>m.send(O,{clock:o,cancellation:a,startedAt:y,sentAt:o.
monotonic(),endsAt:p,usefulUntil:c,onSent:l}))}catch(O){f=OE(f,S(O),d-o.monotonic())}if(!RE(f,d-o.monotonic(),t))break;t.
onRetry?.(f);let g=TE(f,h,d-o.monotonic(),o.random());if(!await gt(o,g,a).then(()=>!0,()=>a.cancelled!==void 0))break}throw f.
controlFlow??G(r,s,e,f)}function Pe({store:t,clock:e},{commandTimeout:n},r,o,s){return We({store:t,clock:e,name:r,commandTimeout:n},
o,s)}function RE(t,e,{policy:n,cancellation:r}){return t.controlFlow||!SE(t,n)||r?.cancelled?!1:e>=(t.retryAfter??0)+Jd}
function SE(t,e){return e==="release"&&t.kind==="permanent"?!0:e==="wait"&&t.endsWait?!1:t.retryable}function TE({retryAfter:t=0},e,n,r){
return t+Math.min(Yn(e,r,kE),(n-t)/2)}function OE(t,e,n){return t&&e.retryable&&(e.kind==="timeout"||e.kind==="quorum")&&
n<Jd?t:e}async function xE({background:t,cleanUps:e},n,r,o,{pace:s,onSent:i}){let{commandTimeout:a}=n.claim.settings,{name:c}=n.claim.
keys,l=new B,d=We({store:r,clock:t,name:c,commandTimeout:a,until:o,cancellation:l,pace:s,onSent:i},"clean up lock",f=>r.
release(n,f)),m={until:o+a,settled:()=>d,end:()=>l.cancel(wt())};e.add(m,t.monotonic());try{await d}finally{e.delete(m)}}
async function Ne(t,e,n={}){let{claim:r}=e,{ttl:o,waitUntil:s}=r.settings,i=t.clock.monotonic(),a=!0,c=d=>{a=!1,et(t,r,{
during:"clean-up",error:d,since:i})},u=(n.servers??t.store.servers??[t.store]).map(d=>xE(t,e,d,i+o,n).catch(c));return await ne(
s,Promise.all(u)),a}var Us=class t{claim;mayBeGranted=!1;#e;#t;#n;#r=0;#o=0;#s=!1;#i;#a=!1;#c=!1;constructor(e,{keys:n,settings:r},o,s){let i=e.
tokens.mint(r.owner,o.tag??e.store.tag,r);this.claim={keys:n,settings:r,token:i},this.#e=e,this.#t=o,this.#n=s}next({isSpent:e}){
let n=this.#t.hasReleased?.();return n&&this.mayBeGranted&&this.cleanUp(this.#t.leave?.()),n||e?new t(this.#e,this.claim,
this.#t,this.#n):(this.#r=0,this)}onSent(e){let n=this.#e.clock.monotonic();this.#r++,this.#o=n,e.then(()=>this.#d(n),()=>{})}onOverdue(){
this.#s=!0,this.mayBeGranted=!0}onInterrupted(){this.#r>0&&(this.mayBeGranted=!0)}onFailure({refused:e,situation:n}){if(this.#t.
hasReleased?.())return;let o=this.#e.clock.monotonic()-this.#o>=Ht(this.claim.settings.commandTimeout);n==="unanswered"&&
o&&this.onOverdue(),e&&this.#r<=1||(this.mayBeGranted=!0)}cleanUp(e){if(!this.#i)return this.#i={claim:this.claim,purpose:"\
cleanup",address:e},this.#l(this.#i)}async#l(e){this.#a=!0,this.#c=!1,this.#n.startRelease();let n=this.#e.store.servers?
void 0:this.#n,r=Ne(this.#e,e,{pace:n,onSent:s=>this.#u(s)}),o=this.#t.listClaimsInDoubt?.(this.claim).map(s=>Ne(this.#e,
{...e,claim:s}));await(o?Promise.all([r,...o]):r),this.#a=!1}#u(e){e.then(()=>this.#c=!0,n=>this.#c||=S(n).situation!=="\
unanswered")}#d(e){let{clock:n,isClosed:r,store:o}=this.#e;if(!this.#i||r||o.handlesLateResponses)return;let s=this.#c&&
!this.#a,i=this.#s||n.monotonic()-e>this.claim.settings.commandTimeout;(s||!i)&&this.#l(this.#i)}};var Fc=Symbol.for(`holdfast.locks.${q}`);function je(t,e){let n=Object(t)[Fc];if(n)return n();throw typeof Object(t).request!=
"function"?new w(`The first argument of ${e}() must be the result of createLocks(adapter).`):new w(`${e}() needs the res\
ult of createLocks() from the same version of holdfast. ${Ae}.`)}function ye(){return new lo("Cannot use these locks bec\
ause close() was called.")}function em(t){return{now:()=>t.now(),monotonic:()=>t.monotonic(),timer(e,n){let r=t.timer(e,
n);return r.unref(),r},random:()=>t.random(),randomBytes:e=>t.randomBytes(e)}}var qc=new WeakMap;function AE(t){let e=qc.get(t);if(e)return e;let n=new Set,r=()=>{for(let s of[...n])s()},o={callbacks:n,
listener:r};return qc.set(t,o),t.addEventListener("abort",r),o}function pr(t,e){if(!t)return()=>{};if(t.aborted)return e(),
()=>{};let{callbacks:n,listener:r}=AE(t);return n.add(e),()=>{!n.delete(e)||n.size||(qc.delete(t),t.removeEventListener(
"abort",r))}}var yn=class{cancellation=new B;wasWoken=!1;onClose;#e;#t;#n;#r;#o;#s;constructor(e,n,r){this.#e=e,this.#t=n,this.#n=r}run(e){
let{clock:n,waits:r,isClosed:o}=this.#e;if(o)return Promise.reject(ye());let s=this.#t;r.add(this,n.monotonic()),this.#o=
pr(s,()=>this.cancellation.cancel(s?.reason));let i=e();return this.#r=i,i}finish(){this.#o?.(),this.#e.waits.delete(this)}sleep(e){
return gt(this.#e.clock,e,this.cancellation)}sleepUntilWoken(e){return gt(this.#e.clock,e,this.cancellation,n=>{this.#s=
n})}wake(){this.wasWoken=!0,this.#s?.()}forgetWake(){this.wasWoken=!1,this.#s=void 0}get until(){return this.#n()}settled(){
return this.#r??Promise.resolve()}end(){this.cancellation.cancel(ye())}};async function yr(t,e,n,r){if(t.isClosed)throw ye();
if(e?.aborted)throw e.reason;let o=new yn(t,e,()=>n);try{let s=await o.run(()=>r(o.cancellation));return o.cancellation.
throwIfCancelled(),s}catch(s){throw o.cancellation.throwIfCancelled(),s}finally{o.finish()}}var vE=1e3,_E="The backend then became unavailable, so the lock may be free by now.",CE=`Its key has no expiry. If it is\
 not another library's lock, use a different lock name, because forceRelease(), "steal" and "holdfast reset" would delet\
e that key.`,LE='Numbers are in milliseconds: write "5s" for 5 seconds.',PE="The holder is in this process. If this call\
 is nested in that one, it waits for itself, because locks are not reentrant. Pass the lease down instead: see holdfast'\
s docs/tasks/take-turns.md#pass-the-lease-down.";function tm({clock:t,holds:e,store:n},{keys:r,settings:o,holder:s,calledAt:i,
attempts:a,isOutOfAttempts:c,outage:l}){let u=Math.round(t.monotonic()-i),d=s.owner||void 0,m=d?` (held by ${JSON.stringify(
d)})`:"",f=[NE(`lock ${JSON.stringify(r.name)}${m}`,o,c,u)];l.hasRetried&&f.push(_E),s.neverExpires&&f.push(CE),o.wait>0&&
o.wait<100&&f.push(LE),IE(e,r.lock,o)&&f.push(PE);let h=l.cause&&{cause:G(n,r.name,"acquire lock",l.cause)};return new ut(
f.join(" "),{lockName:r.name,waited:u,attempts:a,holder:d,...h})}function NE(t,{wait:e,maxAttempts:n},r,o){return e===0?
`Did not wait for ${t}, because "wait" is 0. Retry once it has been released.`:r?`Gave up after ${n} ${n===1?"attempt":"\
attempts"} waiting for ${t}. Increase "maxAttempts" or retry later.`:`Timed out after ${o} ms waiting for ${t}. Increase\
 "wait" or retry later.`}function IE(t,e,{limit:n,wait:r,maxAttempts:o}){if(r===0||o===1)return!1;let s=DE(t,e);return s?
!(n>1&&n<1/0)||!s.settings.isShared:!1}function DE(t,e){let n=0;for(let{locks:r}of t){if(n+=r.length,n>vE)return;let o=r.
find(s=>s.keys.lock===e&&s.usable());if(o)return o}}var ME=3e4,$E='The process also stalled until "maxOutage" had passed, so check for a blocked event loop',Ws=class{failure;holder;hasWaited=!1;hasReachedLimit=!1;#e;#t;#n;#r;#o=!1;#s=!1;#i=-1/0;constructor(e,n,r){
this.#e=e,this.#t=n,this.#n=r,this.holder=n.holder}onAcquired(e=this.#t.keys){this.#a("acquired",e)}onHeld(e){this.#o=this.#s=
!1,this.#r=void 0;let n=!this.hasWaited;this.hasWaited=!0,this.holder=e,n&&this.#a("waiting",e.keys??this.#t.keys)}#a(e,n){
let{emit:r,clock:o,hasOnEvent:s}=this.#e;if(!s)return;let{settings:i}=this.#t,{calledAt:a,requestsSent:c}=this.#n;r({type:e,
name:n.name,ms:o.monotonic()-a,attempts:c,owner:i.owner})}record(e){this.failure=e,this.#r=e}recordLateGrant(){let e=$c(
this.#e.store.transport).advice??'Increase "ttl" or avoid blocking the event loop';this.record({...S("the lock expired b\
efore the response arrived"),hint:e})}recordSplitVote(){this.record({...S("the votes were split, and no caller was seen \
with a majority"),hint:"Check that every server of the quorum is running, or let the call wait for the lock"})}recordAtEndOfWait(e){
e.refused?(this.failure=this.#c(e),this.#r=e):this.failure??=this.#c(e)}#c(e){let{settings:n}=this.#t,{maxOutage:r=1/0,commandTimeout:o}=n,
s=this.#n.waits?n.wait:1/0;if(Math.min(s,r)>=o)return e;let i=r<s?"maxOutage":"wait";return this.#l(e,`"${i}" may also b\
e too short for a round trip`)}#l(e,n){return{...e,hint:`${hr(this.#e.store,e)}. ${n}`}}onRetry(){if(!this.#r)return;this.#o=
!0,this.#e.clock.monotonic()-this.#i>=ME&&this.reportOutage({retrying:!0})}giveUp(){let{isMissedInStall:e}=this.#n.outageLimit;
return this.failure&&e&&(this.failure=this.#l(this.failure,$E)),this.hasReachedLimit=!0,this.reportOutage()}reportOutage(e){
let{clock:n,store:r}=this.#e,{calledAt:o,requestsSent:s}=this.#n,i=this.failure??S("no attempt got a usable response"),a=G(
r,this.#t.keys.name,"acquire lock",i),c=this.#s&&{repeated:!0};return this.#s=!0,this.#i=n.monotonic(),et(this.#e,this.#t,
{during:"acquire",error:a,since:o,attempts:s,...e,...c}),a}endWithoutGrant(){let{holder:e}=this;if(!e)throw this.reportOutage();
if(this.#t.settings.ifAvailable)return;let{calledAt:n,requestsSent:r}=this.#n,o=!this.#n.maySend(1),s={cause:this.#r,hasRetried:this.#o},
{keys:i=this.#t.keys}=e;throw tm(this.#e,{...this.#t,keys:i,holder:e,calledAt:n,attempts:r,isOutOfAttempts:o,outage:s})}};var nm=50,FE=10,Wt=class{#e;#t;#n;#r=1/0;#o;constructor({background:e},n){let{maxOutage:r=1/0,minHold:o}=n;this.#e=e,this.#n=
r;let s=o>0&&!pt(n);this.#t=s?1/0:r/FE}get endsAt(){return this.#r+this.#i}get isMissedInStall(){return this.#e.monotonic()-
this.endsAt>nm}start(e){this.#r<1/0||(this.#r=e+this.#n,this.#t<1/0&&this.#s())}stop(){this.#o?.timer.cancel(),this.#o=void 0,
this.#r=1/0}carryOver(){this.#n=Math.min(this.#n,this.endsAt-this.#e.monotonic())}#s(){let e=this.#e.monotonic()+this.#t,
n=this.#e.timer(this.#t,()=>{this.#r+=this.#i,this.#s()});this.#o={dueAt:e,timer:n}}get#i(){if(!this.#o)return 0;let e=this.#e.
monotonic()-this.#o.dueAt;return e>nm?e:0}};var rm=10,qE=5*6e4;function HE({began:t,calledAt:e},n){return pt(n)?e+n.wait:yt(n)?1/0:t+n.commandTimeout}function UE(t){
return pt(t)?0:Math.min((t.maxOutage??0)/10,1e3)}var js=class{waits;began;calledAt;outageLimit;attempts=0;requestsSent=0;#e;#t;#n;#r;#o;#s;#i;#a=-1/0;constructor(e,n,r){
this.waits=pt(n),this.began=e.clock.monotonic(),this.calledAt=r.calledAt??this.began,this.outageLimit=r.outageLimit??new Wt(
e,n),this.#e=n,this.#n=HE(this,n),this.#t=r.countEarlierRetries,this.#o=r.mayOverrun?1:-1,this.#r=UE(n),this.#s=this.began}maySend(e){
return this.#c+e<=this.#e.maxAttempts}get#c(){return(this.#t?.()??0)+this.requestsSent}measureProgress(e){return{waited:e-
this.calledAt,timeLeft:this.#n-e,requestsSent:this.#c}}isPatient(e){return e-this.calledAt<Math.min((this.#e.wait-bo)/2,
qE)}countRequest(){this.requestsSent++}get endsAt(){return Math.min(this.#n,this.outageLimit.endsAt)}get attemptEndsAt(){
if(!this.#u)return this.endsAt;let e=Math.max(this.#n,this.#s+this.#e.commandTimeout);return Math.min(e,this.outageLimit.
endsAt)}get isLimitedByMaxOutage(){return this.outageLimit.endsAt<this.#n}get lastRepeatAt(){return this.isLimitedByMaxOutage?
this.#l:void 0}get#l(){return this.endsAt-rm-Math.max(this.#i??0,this.#r)}get#u(){return this.attempts<=this.#o}exemptAttempt(){
this.#o=this.attempts}get knowsHolderExpiry(){return this.#a>this.#s}startAttempt(e){this.attempts++,this.#s=e,this.outageLimit.
start(e)}omitAttempt(){this.attempts++}onReply(e){this.#i=Math.min(this.#i??1/0,e-this.#s)}onHeld(e,n){this.outageLimit.
stop(),n>=0&&(this.#a=e+n+1)}onFailure(e,n){n.situation==="rate-limited"&&this.onReply(e),n.situation==="blocked"&&this.
outageLimit.stop()}isCutShort(e){return!this.#u&&e>=this.endsAt-1}hasTimeToRetry(e,n){let r=this.#l;return e>=this.endsAt-
rm||this.#s>=r?!1:n?.retryAfter&&n.situation!=="rate-limited"?e+n.retryAfter<=r:!0}untilLastAttempt(e){return Math.max(0,
this.#l-e)}untilHolderExpires(e){return this.knowsHolderExpiry?Math.max(this.#a-e,1):1/0}attemptDuration(e){return Math.
min(e-this.#s,this.#e.commandTimeout)}};function Bs({outcome:t}){return t==="spent"||t==="late"}var Ie=class{context;settings;pace;schedule;report;wait;cleanup;#e;#t;#n;#r;#o;constructor(e,n,r,o={}){
let s=new js(e,r,o),i=new yn(e,r.signal,()=>s.attemptEndsAt);this.context=e,this.settings=r,this.pace=new Ut(e.store,r.commandTimeout),
this.schedule=s,this.wait=i,this.report=new Ws(e,{keys:n,settings:r,holder:o.holder},s),this.#t=o.longestPause??1/0,this.#n=
o.claimedGaps?.includes(n)??e.localHolders.claimGap(n.lock,this.calledAt);let a={keys:n,settings:r,waits:s.waits,calledAt:s.
calledAt,began:s.began,pause:()=>this.#m(),spreadDelay:()=>this.spreadDelay(),continuesLoop:({lock:c})=>e.localHolders.continuesLoop(
c,r,s.calledAt),yieldsToLoop:()=>this.yieldsToLoop(),wake:()=>i.wake()};this.#e=o.beginWait?.(a)??e.store.begin(a),this.#r=
new Us(e,a,this.#e,this.pace)}get claim(){return this.#r.claim}get calledAt(){return this.schedule.calledAt}attempt(){return this.
schedule.startAttempt(this.context.clock.monotonic()),this.#o&&(this.#r=this.#r.next({isSpent:Bs(this.#o)})),this.#o=void 0,
this.wait.forgetWake(),this.#e.attempt(this.#s()).then(e=>(this.schedule.onReply(this.context.clock.monotonic()),this.#l(
e)),e=>this.#o=this.#d(e))}#s(){let e=o=>this.#a(o),{waits:n,knowsHolderExpiry:r}=this.schedule;return{claim:this.claim,
triesSetFirst:this.#i,wantsTimeLeft:n&&!r,send:e}}get#i(){let{fence:e,maxAttempts:n}=this.settings;return this.schedule.
attempts===1&&!e&&n>1}#a(e){let{clock:n,store:r}=this.context,o=n.monotonic(),s=this.#i&&this.schedule.requestsSent===0?
2:1;return this.pace.send(e,{clock:n,cancellation:this.wait.cancellation,startedAt:o,endsAt:Math.min(this.schedule.attemptEndsAt,
o+Ud(this.settings)),repeatsInPlace:!r.handlesLateResponses,lastRepeatAt:this.schedule.lastRepeatAt,onSent:i=>{this.schedule.
countRequest(),this.#r.onSent(i)},onOverdue:()=>this.#c(s)})}#c(e){return this.schedule.maySend(e)?(this.#r.onOverdue(),
this.report.record(ke(this.settings.commandTimeout)),this.report.onRetry(),"keep waiting"):"give up"}#l(e){return e.outcome===
"busy"&&(this.schedule.onHeld(this.context.clock.monotonic(),e.left),this.report.onHeld(e)),this.#o=e.outcome==="granted"?
this.#u(e):e,this.#o}#u(e){return e.left=Math.min(e.left,this.settings.ttl),Hd(this.context.clock,e,this.settings)?(this.
report.onAcquired(),e):(this.report.recordLateGrant(),this.#r.cleanUp(this.#e.leave?.()),{outcome:"late"})}#d(e){let{cancelled:n}=this.
wait.cancellation;if(n)throw this.#r.onInterrupted(),n.reason;let r=S(e);if(this.#r.onFailure(r),r.controlFlow)throw r.controlFlow;
let o=this.context.clock.monotonic();if(this.schedule.onFailure(o,r),this.schedule.isCutShort(o)?this.report.recordAtEndOfWait(
r):this.report.record(r),!r.retryable||r.endsWait)throw this.report.reportOutage();return{outcome:"failed",failure:r}}chooseDelay(){
let e=this.#o;return(e?.outcome==="busy"?e.pause:void 0)??Math.min(this.#m(),this.#e.longestPause??1/0)}spreadDelay(){let{
store:e,clock:n}=this.context;return jd(e,this.settings)?Bd(this.schedule.measureProgress(n.monotonic())):ur}#m(){let e=this.#f(),
n=this.spreadDelay();return n===ur?Math.min(e,this.#t):Math.min(Math.max(e,gc(n,this.context.clock.random())),this.#t)}#f(){
try{return Nd(this.schedule.attempts,this.settings,this.context.clock)}catch(e){return this.wait.cancellation.cancel(e),
0}}yieldsToLoop(){if(!this.#n)return!1;let{clock:e,localHolders:n}=this.context,r=e.monotonic();return this.schedule.isPatient(
r)&&n.isKeptByLoop(this.claim.keys.lock,r)}hasReleased(){return this.#e.hasReleased?.()??!1}leave(){this.wait.finish(),this.
schedule.outageLimit.stop();let e=this.#e.leave?.();this.#o?.outcome!=="granted"&&(this.#o&&Bs(this.#o)||(e!==void 0&&this.#h()?
this.cleanup=this.#r.cleanUp(e):this.#p()&&(this.cleanup=this.#r.cleanUp(void 0))))}#h(){if(this.schedule.requestsSent===
0)return!1;if(this.report.hasWaited||this.#r.mayBeGranted)return!0;let{failure:e}=this.report;return!e?.retryAfter&&!e?.
endsWait}#p(){return this.#r.mayBeGranted||this.#e.needsCleanup?!0:this.#o?.outcome==="served"||this.schedule.requestsSent===
0?!1:this.wait.cancellation.cancelled?!0:this.schedule.waits&&this.report.hasWaited&&this.settings.fence}};var WE=4,jE={min:250,max:3e4,factor:2,jitter:.5},Hc=t=>t.outcome==="granted"||t.outcome==="served",Gs=t=>t.outcome==="fa\
iled"?t.failure:void 0;function tt(t){let{wait:e,schedule:n,settings:r}=t;return n.waits?e.run(()=>BE(t)):yt(r)?e.run(()=>ZE(
t)):e.run(()=>JE(t))}async function BE(t){let{context:e,schedule:n,report:r}=t;try{for(;;){let o=await t.attempt();if(Hc(
o))return o;if(!n.maySend(1))break;let s=e.clock.monotonic();if(!n.hasTimeToRetry(s,Gs(o))){if(n.isLimitedByMaxOutage)throw r.
giveUp();break}await GE(t,o,s)}}finally{t.leave()}return r.endWithoutGrant()}function GE(t,e,n){if(t.report.onRetry(),Bs(
e))return;let r=Gs(e)?.retryAfter;return r?KE(t,r,n):VE(t,e,n)}async function KE({context:t,schedule:e,wait:n},r,o){await n.
sleep(Math.min(r*(1+t.clock.random()),e.untilLastAttempt(o)))}async function VE(t,e,n){let{context:r,schedule:o,wait:s}=t,
i=QE(t,n);for(let a=n;;){let c=wc(t.chooseDelay())+i,l=YE(t,a),u=Math.min(c,l);if(u<=0||s.wasWoken)return;await s.sleepUntilWoken(
u);let d=r.clock.monotonic();if(Math.max(c,d-a)>=l||XE(t,e,d))return;o.omitAttempt(),a=d}}function QE(t,e){let{context:n,
schedule:r}=t;return t.hasReleased()?2*n.clock.random()*r.attemptDuration(e):0}function YE(t,e){let{schedule:n}=t,r=t.spreadDelay()===
ur?n.untilHolderExpires(e):1/0;return Math.min(r,n.untilLastAttempt(e))}function XE(t,e,n){if(!zE(t,e))return!0;let{context:r,
claim:o}=t;return r.localHolders.claimPoll(o.keys.lock,n,{yieldsToLoop:t.yieldsToLoop()})}function zE({settings:t},e){return e.
outcome!=="busy"||!e.isPlainPoll?!1:t.retry===Fe&&t.maxAttempts===1/0&&t.maxOutage===void 0}async function JE(t){let{schedule:e,
report:n,wait:r}=t,o;try{for(let s=1;;s++){if(o=await t.attempt(),Hc(o))return o;if(!e.maySend(1))break;let i=om(t,o,s);
if(i===void 0)break;await r.sleep(i)}}finally{t.leave()}return o.outcome==="split"&&(n.onHeld(o),n.recordSplitVote(),n.reportOutage()),
n.endWithoutGrant()}async function ZE(t){let{schedule:e,report:n}=t,r=0,o=!1;try{for(;;){let s=await t.attempt();if(Hc(s))
return s;if(s.outcome==="split"&&(n.recordSplitVote(),r++),s.outcome==="late"&&(o=!0),s.outcome==="busy"||Gs(s)?.situation===
"blocked"||!e.maySend(1))break;await ek(t,s,r)}}finally{n.failure&&e.outageLimit.carryOver(),t.leave()}if(o)throw n.reportOutage();
return n.endWithoutGrant()}async function ek(t,e,n){let{context:r,schedule:o,report:s,wait:i}=t,a=om(t,e,n);if(a===void 0){
let c=r.clock.monotonic(),l=Gs(e);if(!o.hasTimeToRetry(c,l))throw s.giveUp();let u=o.untilLastAttempt(c);s.onRetry();let d=l?.
retryAfter??0;a=Math.min(d+Yn(o.attempts,r.clock.random(),jE),u)}if(await i.sleep(a),r.clock.monotonic()>=o.endsAt)throw s.
giveUp()}function om({context:t,schedule:e},n,r){if(n.outcome==="split"&&!(r>=WE))return t.clock.monotonic()+2*n.pause<e.
endsAt?n.pause:void 0}function De(t){return async(...e)=>{try{await t(...e)}catch{}}}var tk=/^[A-Za-z][a-z]{0,14}([A-Z][a-z]{1,14})*$/,nk=/([A-Z][a-z]){3}[A-Z]/,rk=/[ #./:_{|}-]*([\dA-Za-z\x80-\uffff]+)/gy,
ok=/:\/\/|(^|:)[^:]*(@|%40)/,sk=/\\(x[\da-f]{2}|u[\da-f]{4}|[a-z])|%[\da-f]{2}/gi,ik=/[\dA-Za-z]+|[\x80-\uffff]/g;function sm(t){
let e=t.slice(0,ok.exec(t)?.index),n="";for(let[r,o=""]of e.matchAll(rk)){if(!tk.test(o)||nk.test(o))break;n+=r}return n}
function Uc(t){let e=sm(t);return e===t?t:`${e}\u2026`}function im(t,e,n=""){let r=e.slice(sm(e).length);if(!r)return t;
let o=JSON.stringify(e),s=t.indexOf(o)+o.length,i=t.slice(s).replace(n,a=>ak(a,r));return(t.slice(0,s)+i).replaceAll(o,`\
"${Uc(e)}"`)}function ak(t,e){return t.replace(sk,"\u2026").replace(ik,n=>e.includes(n.slice(-4))?"\u2026":n).replace(/…+/g,
"\u2026")}var ck=1e4,lk=100,am=new Map;function cm({name:t,error:e,reason:n,during:r},o){if(!e||n==="closed")return;let s=e.code===
"BACKEND"?e.cause.message:void 0;Ro({kind:n??r,name:t,message:e.message,backendText:s},o)}function Ro({kind:t,name:e,message:n,
backendText:r},o){let s=o.now(),i=uk(t,s),a=Uc(e);i.has(a)||i.size>=lk||(i.set(a,s),Wc(im(n,e,r)))}function Wc(t){De(()=>console.
error(`holdfast: ${t.replace(/\s+/g," ")}`))()}function uk(t,e){let n=am.get(t)??new Map;am.set(t,n);for(let[r,o]of n)Math.
abs(e-o)>=ck&&n.delete(r);return n}function Ks(t){let e=Symbol.asyncDispose??Symbol.for("Symbol.asyncDispose");return{[Symbol.asyncDispose]:t,[e]:t}}function lm(t){
function e(){return t(this)()}return Ks({configurable:!0,get(){return this?t(this):e},set(n){Object.defineProperties(this,
Ks({value:n,writable:!0,configurable:!0}))}})}function gr({commitments:t,clock:e},n){let r=pe(),o={until:n,settled:()=>r.promise,end:s};return t.add(o,e.monotonic()),
s;function s(){t.delete(o),r.resolve()}}async function um(t,e){let{context:n,first:r}=t,o=gr(n,n.clock.monotonic()+r.settings.commandTimeout),s=e();await Promise.
allSettled([s]);let i=n.isClosed&&!t.isHeld()&&!t.loss;if(i&&t.handOver(),t.settled().then(o),i)throw ye();return s}var ge=Symbol.for(`holdfast.lease.${q}`),dm=t=>Object(t)[ge]?.();var Vs=class{#e;#t=!1;constructor(e){this.#e={deref:()=>e}}getDisposal(){return this.#e.deref()}weaken(){this.#t||typeof WeakRef>
"u"||(this.#t=!0,this.#e=new WeakRef(this.getDisposal()))}};var dk=100,mk=2,mm=-1/0,So;function fm({context:t,first:e},n){let{clock:r}=t;if(r!==Qn||!Je())return n();let o=fk();return n().
catch(async s=>{if(!de(s,"BACKEND"))throw s;let i=await o+e.settings.commandTimeout-r.monotonic();if(i<=0)throw s;return M(
r,i,n()).catch(a=>{throw de(a)?a:s})})}function fk(){return So||(So=hk().catch(()=>mm),Promise.resolve().then(()=>So=void 0),
So)}async function hk(){let t=mm;for(let e=0;e<mk;){let n=Qn.monotonic();await scheduler.wait(0);let r=Qn.monotonic(),o=r-
n>dk;o&&(t=r),e=o?0:e+1}return t}var pm=({first:t})=>me(t.claim.token).isShared?"shared":"exclusive";function hm(t,e){let n=()=>fm(t,e);return t.isUnconfirmed?
um(t,n):n()}var ym={remaining:t=>Math.ceil(t.left()),async extend(t,e){let n=e===void 0?t.first.ttl:ir(e);return hm(t,()=>t.
extend(n))},verify:t=>hm(t,()=>t.verify()),async release(t){let e=t.context.clock.timer(864e5,()=>{});try{return await t.
release()}finally{e.cancel()}},handOver(t){if(!t.usable())throw t.lossError();return t.handOver()},toJSON:t=>({name:t.first.
keys.name,owner:j(t.first.claim.token),mode:pm(t),expiresAt:t.expiresAt()})},pk=Object.entries(ym);function yk(t){let e=t.
first.scope?.getDisposal();if(e)return e;let n=async()=>{await t.releaseQuietly()},r=new Vs(n);for(let o of t.locks)o.scope=
r;return n}var gk=Symbol.for("nodejs.util.inspect.custom"),jc=class{constructor(e){Object.defineProperty(this,ge,{value:()=>e});
for(let[n,r]of pk)Object.defineProperty(this,n,{value:(...s)=>r(e,...s),writable:!0,configurable:!0})}[gk](){return this[ge]?
ym.toJSON(this[ge]()):{}}get name(){return this[ge]().first.keys.name}get names(){let{names:e,first:n}=this[ge]();return e??
[n.keys.name]}get token(){return this[ge]().first.claim.token}get owner(){return j(this[ge]().first.claim.token)}get mode(){
return pm(this[ge]())}get fence(){let{fence:e,keys:n}=this[ge]().first;if(e)return e;throw new w('This lease has no fenc\
ing token because it was acquired with fence: false, or restored without its "fence".',{lockName:n.name})}get expiresAt(){
return this[ge]().expiresAt()}get held(){return this[ge]().isHeld()}get signal(){return this[ge]().signal()}};function wk(t){
let e=lm(n=>yk(n[ge]()));return Object.defineProperties(t.prototype,e),t}var bk=wk(jc);function gn(t){return new bk(t)}var Ek={expired:'it expired. Increase "ttl", enable "renew", or avoid blocking the event loop',unreachable:"it expired b\
ecause it could not be renewed",deleted:"its key disappeared. Check for a restart, eviction, a failover, a DEL or a drop\
ped lock table",taken:"it was taken by another caller or force-released","max-hold":'it was held for longer than "maxHol\
d". Increase "maxHold" or call extend()',closed:"close() was called"},Bc='it was held for longer than the default "maxHo\
ld". The job blocks other callers until it ends, so make it stop when its signal aborts, or set "maxHold"';function Gc(t,e,{
result:n,why:r,cause:o}={}){let s=`Lost lock ${JSON.stringify(t)}: ${r??Ek[e]}.`;return new cn(s,{lockName:t,reason:e,result:n,
...!!o&&{cause:o}})}function Qs({lockName:t,reason:e,cause:n},r){return Gc(t,e,{result:r,cause:n})}function wr({reason:t}){
return de(t,"LOST")?t:void 0}function Ys(t,e){if(!e)return t;let{name:n,message:r}=Object(t);return(n===e.name?r===e.message:
n==="Error"&&r===`${e}`)?e:t}var kk=["response","res","cause"];function To(t,e){if(!(typeof t!="object"||t===null))try{return e in t?t[e]:void 0}catch{
return}}function Be(t,e){return typeof To(t,e)=="function"}function Xs(t){if(!Be(t,"then"))return Be(t,"next")?Rk(t)?"a \
generator":void 0:Be(t,"subscribe")&&Be(t,"pipe")?"an Observable":void 0}function Rk(t){return(Be(t,Symbol.iterator)||Be(
t,Symbol.asyncIterator))&&Be(t,"throw")}function zs(t){return Be(t,"arrayBuffer")&&typeof To(t,"status")=="number"}function gm(t){
return!!To(t,"body")&&!To(t,"bodyUsed")}function wm(t){return!zs(t)||!Be(t.headers,"get")?!1:/^text\/event-stream/i.test(
t.headers.get("content-type")??"")&&gm(t)}function bm(t){return[t,...kk.map(n=>To(t,n))].some(n=>zs(n)&&gm(n))}async function Js(t,e,n){let r;try{let i=e(gn(t));Sk(t,i),r=await i,t.acceptsEventStream||Tk(t,r)}catch(i){Kc(t,i);let a=n?
await n("threw"):void 0;throw t.isLeftToExpire||await t.releaseQuietly(a),Ys(i,wr(t.signal()))}let o=n?await n("returned"):
void 0,s=await t.releaseQuietly(o);if(s)throw Qs(s,r);return r}function Kc(t,e){if(bm(e))return;let n=`Aborted the work \
under lock ${JSON.stringify(t.first.keys.name)} because its callback threw. Await or catch every task that has the signa\
l.`;t.abort(new DOMException(n,"AbortError"))}function Em(t){return t.left()===0&&!wr(t.signal())}function Sk(t,e){let n=Xs(
e);if(n&&!Em(t))throw new w(`The callback returned ${n}, whose work would only run after the lock is released. Finish th\
e work in an async callback, or stream it with respond() from "holdfast/respond".`,{lockName:t.first.keys.name})}function Tk(t,e){
if(wm(e)&&!Em(t))throw De(()=>e.body?.cancel())(),new w('The callback returned an event stream, which would continue aft\
er the lock is released. Use respond() from "holdfast/respond", or return { response } if the stream needs no lock.',{lockName:t.
first.keys.name})}var br=class{#e;#t;#n=0;constructor(e){this.#e=e}take(e,n,r=1/0){let o=this.#t,s=Math.min(this.#n*this.#e,r),i=o?M(e,s,o).
then(n,n):n();return this.#n++,this.#t=i,i.then(this.#r,this.#r),i}#r=()=>{--this.#n===0&&(this.#t=void 0)}};var Zs=class{longestTtl=0;#e=0;#t=!1;begin(e){this.longestTtl=Math.max(this.longestTtl,e),this.#t=this.#e>0,this.#e++}end(){
this.#e--}confirm(e){this.#t||e===this.longestTtl&&(this.longestTtl=0)}};var ei=class{#e;#t;#n;#r=new Zs;#o=new B;constructor(e,n){this.#e=e,this.#t=n,this.#n=new br(n.claim.settings.commandTimeout)}renew(e){
let n=this.#t,r={clock:this.#e.background,commandTimeout:Math.min(n.claim.settings.commandTimeout,n.ttl/3),until:Zd,usefulUntil:n.
deadline.mono,cancellation:this.#o,pace:n.pace},o=()=>this.#s("renew lock",n.ttl,r,e);return n.requests.take(r.clock,o,n.
ttl/3)}cancelRenewal(){this.#o.cancel(qs())}refresh(e,n){let{clock:r}=this.#e,{commandTimeout:o}=this.#t.claim.settings,
s=()=>this.#t.requests.take(r,()=>this.#s(e,n,{clock:r,commandTimeout:o}));return n!==void 0?s():this.#n.take(r,s)}async#s(e,n,r,o){
if(!this.#t.usable())return!1;let{store:s}=this.#e,{claim:i,fence:a}=this.#t,c={claim:i,ttl:n,fence:a,isActive:()=>this.#t.
usable(),onLate:o},l=n!==void 0,u;l&&this.#r.begin(n);try{u=await We({store:s,name:i.keys.name,...r},e,d=>s.extend(c,d))}finally{
l&&this.#r.end()}return l?this.#i(u,n):this.#a(u),this.#t.left()>0}#i(e,n){this.#r.confirm(n),this.#t.onExtendReply(e)}#a(e){
this.#t.isHeld&&e.outcome==="held"&&e.left<=this.#r.longestTtl||this.#t.onExtendReply(e)}};var Ok=4129,xk=33,Ak=122;function vk(t,e){let n=t>>8^e,r=n^n>>4;return(t<<8^r<<12^r<<5^r)&65535}function ti(t,e=0){return Ls(
t,vk,e)}function km(t){return t>=xk&&t<=Ak}function Rm(t,e){let n=e;for(let r=0;r<16;r++)n=n&1?(n^Ok)>>1|32768:n>>1;for(let r=0;;r++){
let o=n^ti(`${r}`,t),[s,i]=[o>>8,o&255];if(km(s)&&km(i))return r+String.fromCharCode(s,i)}}var Sm="#";function Tm(t){return t.slice(1,1+dn)}function Om({lock:t,record:e},n){let r=ti(t),o=Sm+n;return e+o+Rm(ti(o,
r),r)}function ni(t,e){let n=ee.length+e.length+Sm.length;return t.slice(n,n+dn)}var Er=`
local reach = receipt and ${J}

-- Only the first call writes. If Redis is out of memory, PEXPIRE still works and lets the later writes through.
local function write_receipt()
  if receipt_mode == '' then return end
  receipt_mode = ''
  if pcall(redis.call, 'SET', receipt, '1', 'PX', '${J}') then return end

  redis.pcall('PEXPIRE', receipt, '${J}')
  redis.pcall('SET', receipt, '1', 'PX', '${J}')
end

-- An ACL may forbid RENAME.
local function free_lock()
  if receipt_mode == 'rename' and pcall(redis.call, 'RENAME', KEYS[1], receipt) then return end
  write_receipt()
  redis.call('DEL', KEYS[1])
end

local function has_receipt() return receipt and redis.call('GET', receipt) end
`;var _k=2,ri=class{isFreed=!1;#e;#t;#n;#r=new B;#o;#s;#i;#a;#c=!1;#l;#u;#d=!1;constructor(e,n,r={}){this.#e=e,this.#t=n,this.#n=
r,this.#o=he(e.clock),this.#s=n.deadline.left(this.#o)>0&&(!n.lostBecause||n.lostBecause==="closed"),this.#i=e.isClosed}get#m(){
let{mono:e}=this.#t.deadline;return Number.isFinite(e)&&!this.#i?e:void 0}run(){return this.#a??=this.#h(),this.#a}runQuietly(){
let{clock:e}=this.#e,{commandTimeout:n}=this.#t.claim.settings,r=()=>this.#t.loss??this.#l;return M(e,n,this.run()).then(
r,()=>(this.#c&&this.#f(),r()))}#f(){this.#y(),this.#i?this.#r.cancel(wt()):ne(this.#t.claim.settings.waitUntil,this.finished())}finished(){
return this.run().catch(()=>{})}async#h(){let e=this.#t;if(e.isHandedOver||e.lostBecause==="deleted"||e.lostBecause==="t\
aken")return!1;let{cleanUps:n,background:r}=this.#e,o=e.toReleaseRequest(this.#p(),this.#n),s;this.#c=!0,n.add(this,this.#o.
mono);try{s=await e.requests.take(r,()=>this.#w(o))}catch(i){throw this.#g(i),i}finally{this.#c=!1,n.delete(this)}return this.#b(
s),this.isFreed}#p(){let{claim:e,isRestored:n,deadline:r}=this.#t,o=Tm(n?this.#e.tokens.mint(void 0):e.token),s=Number.isFinite(
r.mono)&&r.left(this.#o)<=J;return{key:Om(e.keys,o),mode:s?"rename":"write",began:this.#o}}#w(e){let{store:n,background:r}=this.#e,
o=this.#t;o.cancelRenewal(),o.pace.startRelease();let s={store:n,clock:r,name:o.claim.keys.name,commandTimeout:o.claim.settings.
commandTimeout,began:this.#o.mono,until:this.#m,cancellation:this.#r,policy:"release",pace:o.pace,onRetry:i=>{this.#u=i}};
return We(s,"release lock",i=>n.release(e,i))}#y(){let{keys:e,settings:n}=this.#t.claim,r=this.#u??ke(n.commandTimeout);
this.#g(G(this.#e.store,e.name,"release lock",r))}#g(e){this.#d||(this.#d=!0,this.#t.emit({type:"failed",during:"release",
error:e}))}#b(e){let n=this.#t,r=this.#k(e);r?n.loss||(this.#l=n.createLostError(r),n.emit({type:"lost",reason:r,error:this.#l})):
(this.isFreed=!0,n.emit({type:"released"}))}#k(e){if(e==="freed"||e==="granted")return;if(e==="forced")return"taken";if(e===
"unrecorded")return"deleted";if(!this.#s)return"expired";let{deadline:n,claim:r}=this.#t;return n.left()>0?e==="missing"?
"deleted":void 0:this.#n.needsTimelyRelease||qt(this.#e.clock,this.#o)>_k*r.settings.commandTimeout?"expired":void 0}get until(){
return Math.max(this.#o.mono,this.#m??-1/0)+this.#t.claim.settings.commandTimeout}settled(){return this.#t.cancelRenewal(),
this.run()}async end(e=-1/0){this.#t.cancelRenewal();let{clock:n}=this.#e,r=Math.min(this.#o.mono,e)+this.#t.claim.settings.
commandTimeout-n.monotonic();r>0&&await M(n,r,this.run()).catch(()=>{}),this.#c&&this.#y(),this.#r.cancel(wt())}};function kr(t){return Math.min(25,t/10)}var oi=class{failure;isStopped=!1;#e;#t;#n=-1/0;#r=1/0;#o=0;#s=!1;#i;constructor(e,n){this.#e=e,this.#t=n}get reason(){return this.#s?
"max-hold":this.failure?"unreachable":"expired"}start(e,n){let{settings:r,ttl:o}=this.#e,s=this.#t.monotonic();this.failure=
void 0,this.#o=0,this.#r=r.renew?s+Math.min(o,e+n)/3:1/0,this.#l(s,e)}extend(e){this.#n=Math.max(this.#n,e),this.#c()}get#a(){
let{isKept:e,maxHoldEndsAt:n}=this.#e;return e?1/0:Math.max(n,this.#n)}cancel(){this.#i?.cancel()}#c=()=>this.#l(this.#t.
monotonic(),this.#e.left());#l(e,n){let r=this.#e,o=n-lr(r.ttl);if(this.cancel(),e>=this.#a&&r.reachMaxHold(),o<=0&&r.lose(
this.reason),r.hasEnded)return;e>=this.#r-kr(r.ttl/3)&&this.#u(e,n);let s=Math.min(o,this.#a-e,this.#r-e);this.#i=this.#t.
timer(Math.max(1,s),this.#c)}async#u(e,n){let r=this.#e;if(this.#r=1/0,!r.settings.renew||this.isStopped)return;if(e>=r.
maxHoldEndsAt&&!r.outlastsMaxHold){this.#s=!0;return}let o=++this.#o;try{await r.renew(s=>this.#f(s,o)),this.#m(o),this.#r=
this.#t.monotonic()+r.ttl/3}catch(s){this.failure=s,r.hasEnded||r.emit({type:"failed",during:"renew",attempts:o,error:this.
failure}),this.#r=e+this.#d(n)}this.#c()}#d(e){let{ttl:n}=this.#e,r=n/6;return this.#o>1||r<e-lr(n)?r:e/2}#m(e){this.failure=
void 0,this.#e.left()>0&&this.#e.emit({type:"renewed",attempts:e})}#f(e,n){this.#e.left()!==0&&(this.#e.onExtendReply(e),
this.#m(n))}};var Ck=60,bt=class t{claim;settings;fence;wasQueued;calledAt;isRestored;ttl;deadline;requests;pace;loss;lostBecause;isKept=!1;scope;onChange;#e="\
unconfirmed";#t;#n;#r;#o;#s;#i;#a=0;#c=!1;constructor(e,n,r){let{claim:o,fence:s,wasQueued:i=!1,address:a,pace:c,calledAt:l,
isRestored:u=!1}=r;this.#t=e,this.claim=o,this.settings=n,this.#n=a,this.fence=s,this.wasQueued=i,this.calledAt=l,this.isRestored=
u,this.ttl=n.ttl,this.deadline=new pn(e.clock),this.pace=c??new Ut(e.store,n.commandTimeout),this.requests=new br(n.commandTimeout),
this.#r=e.clock.monotonic(),this.#o=new oi(this,e.background)}static granted(e,{claim:n,settings:r,pace:o,calledAt:s},i){
let{fence:a,wasQueued:c,address:l}=i,u=new t(e,r,{claim:n,fence:a,wasQueued:c,address:l,pace:o,calledAt:s});return u.#l(
i),u}get keys(){return this.claim.keys}get isHeld(){return this.#e==="held"}get hasEnded(){return this.#e!=="held"&&this.#e!==
"unconfirmed"}get isHandedOver(){return this.#e==="handed over"}get isFreed(){return this.#i?.isFreed??!1}get isCooldown(){
let{heldBy:e,renew:n}=this.settings;return e==="lease"&&!n&&this.keepFor()>=this.deadline.left()}get maxHoldEndsAt(){let{
renew:e,maxHold:n}=this.settings;return e?this.#r+n:1/0}get outlastsMaxHold(){let{isMaxHoldDefault:e,heldBy:n}=this.settings;
return e&&(n==="callback"||this.scope?.getDisposal()!==void 0)}left(){let e=this.deadline.left();return e<=0&&this.#e===
"held"&&this.lose(this.#o.reason),this.hasEnded?0:Math.max(0,e)}usable(){return this.left()>0||this.#e==="unconfirmed"&&
!this.#t.isClosed}#l(e){let n=Ht(e.left)-(this.settings.margin??0),r=this.deadline.extend(e,n),o=this.#e==="unconfirmed";
if(o&&r<=0){this.lose(this.#o.reason);return}this.#d("held"),o&&this.#o.start(r,e.left-n)}restart(e,n){this.claim={...this.
claim,settings:e},this.settings=e,this.fence=n,this.#r=this.#t.clock.monotonic(),this.#o.start(this.left(),e.ttl-Ht(e.ttl))}#u(){
return this.#s??=new ei(this.#t,this),this.#s}renew(e){return this.scope?.weaken(),this.#u().renew(e)}cancelRenewal(){this.#s?.
cancelRenewal()}stopRenewing(){this.#o.isStopped=!0}verify(){return this.#u().refresh("verify lock")}async extend(e){await this.#u().
refresh("extend lock",e)&&(this.ttl=Math.max(this.ttl,e),this.#o.extend(this.deadline.mono))}onExtendReply(e){if(!this.usable())
return;let{outcome:n}=e;n==="held"?this.#l(e):n==="forced"?this.lose("taken"):this.#e==="unconfirmed"?this.lose("expired"):
this.lose(n==="busy"?"taken":"deleted")}lose(e){this.hasEnded||(this.lostBecause=e,this.#d("lost",this.createLostError(e)))}reachMaxHold(){
if(!this.isHeld||!this.outlastsMaxHold){this.lose("max-hold");return}this.isKept=!0,this.#d("held",this.createLostError(
"max-hold",Bc))}stop(){this.#d(this.#e,this.createLostError("closed"))}handOver(){this.#d("handed over")}#d(e,n){if(this.
hasEnded)return;let r=this.#e,o=n!==void 0&&!this.loss;this.#e=e,o&&this.#m(n),this.hasEnded&&this.#o.cancel(),this.hasEnded&&
e!=="released"&&this.cancelRenewal(),this.onChange?.(this,r),o&&!this.#c&&this.#f(n)}#m(e){let n=e.reason==="expired"&&!this.
settings.renew;this.loss=e,this.#c=n&&!this.#t.hasOnEvent}keepFor(){let{minHold:e}=this.settings;return e===0?0:Math.max(
0,Math.ceil(e-(this.#t.clock.monotonic()-this.#r)))}toReleaseRequest(e,{sendWithResult:n}){let{claim:r,wasQueued:o}=this,
s=()=>this.keepFor();return{claim:r,purpose:"release",wasQueued:o,address:this.#n,receipt:e,keepFor:s,sendWithResult:n}}endForRelease(e){
return this.left(),this.#d("released"),this.#i?this.#i:(this.#i=new ri(this.#t,this,e),this.#c&&this.#f(this.lossError()),
this.#i)}lossError(){if(this.loss)return this.loss;let e=this.isRestored&&this.isHandedOver&&this.#t.isClosed;return!this.
hasEnded||e?this.createLostError("closed"):this.createLostError("deleted",`it was already ${this.#e}`)}createLostError(e,n){
let r=e==="closed"||e==="max-hold";return Gc(this.keys.name,e,{why:n,cause:!r&&this.#o.failure})}emit(e){let{emit:n,clock:r,
hasOnEvent:o}=this.#t,{keys:s,token:i}=this.claim;o||e.error?n({name:s.name,ms:r.monotonic()-this.#r,attempts:1,owner:j(
i),...e}):this.isKept&&e.type==="renewed"&&this.#h()}#f(e){this.emit({type:"lost",reason:e.reason,error:e})}#h(){if(this.#a++,
this.#a%Ck!==0)return;let{message:e}=this.createLostError("max-hold",Bc);Ro({kind:"max-hold",name:this.keys.name,message:e},
this.#t.clock)}};async function wn(t){return await Promise.allSettled(t),Promise.all(t)}var Ge=class t{context;locks;first;names;loss;until=-1/0;onEnd;acceptsEventStream=!1;isLeftToExpire=!1;#e;#t=0;#n;#r;#o=!1;#s;#i;#a;#c;constructor(e,n,r=n){
this.context=e,this.locks=n,this.first=r[0],this.names=n.length>1?r.map(({keys:o})=>o.name):void 0,this.#e=r,this.#r=new pn(
e.clock,1/0);for(let o of n)o.onChange=this.#l,this.#l(o,"unconfirmed");this.#o=!1}static granted(e,n,r){return new t(e,
[bt.granted(e,n,r)])}get hasEnded(){return this.#n!==void 0}get isUnconfirmed(){return!this.hasEnded&&this.#t<this.locks.
length}get isFreed(){return this.locks.every(e=>e.isFreed)}#l=(e,n)=>{let r=e.loss!==void 0&&!this.loss,o=!this.hasEnded&&
(e.hasEnded||e.isKept);this.loss??=e.loss,this.#i??=e.loss,this.#u(e),e.isHeld&&n!=="held"&&this.#d(e),!e.isHeld&&n==="h\
eld"&&this.#m(e),o&&this.#f(e),r&&this.#w()};#u({deadline:e}){this.until=Math.max(this.until,e.mono),!this.hasEnded&&(this.#r.
limitTo(e),this.#o=!0)}#d(e){let{holds:n,localHolders:r,clock:o}=this.context,s=o.monotonic();this.#t===0&&n.add(this,s),
this.#t++,r.add(e,s)}#m(e){let{holds:n,localHolders:r}=this.context;this.#t--,r.delete(e),!(this.#t>0)&&(n.delete(this),
this.#a?.resolve())}#f(e){if(this.#h(),this.#n=e,!e.isKept)for(let n of this.locks)n.stopRenewing();this.onEnd?.()}#h(){
if(this.#o){this.#o=!1,this.#r=new pn(this.context.clock,1/0);for(let{deadline:e}of this.locks)this.#r.limitTo(e)}return this.#r}#p(){
if(!(this.hasEnded||this.#t===0)&&!(this.#r.left()>0)){for(let e of this.locks)e.left();this.#h()}}isHeld(){return this.#p(),
!this.hasEnded&&!this.isUnconfirmed}left(){let e=this.#h().left();return e<=0&&this.#p(),this.hasEnded?0:Math.max(0,e)}usable(){
return this.isHeld()||this.isUnconfirmed&&!this.context.isClosed}signal(){return this.#p(),this.#s??=new AbortController,
this.#i&&this.#s.abort(this.#i),this.#s.signal}abort(e){this.#p(),!this.hasEnded&&(this.#i??=e,this.#w())}#w(){try{this.#s?.
abort(this.#i)}catch{}}expiresAt(){return Math.floor(this.context.clock.now()+this.#h().left())}lossError(){return(this.#n??
this.first).lossError()}verify(){return this.#y(e=>e.verify())}async extend(e){if(this.context.store.check?.({ttl:e}),!await this.#y(
r=>r.extend(e)))throw this.lossError();return this.expiresAt()}async#y(e){return this.usable()?(await wn(this.locks.map(
e)).catch(n=>{if(!this.names||!this.hasEnded)throw n}),this.isHeld()):!1}handOver(){for(let c of this.locks)c.handOver();
this.#c?.resolve(void 0);let{keys:e,claim:n,fence:r,ttl:o,settings:s}=this.first,i=!!s.fair||this.locks.some(({wasQueued:c})=>c),
a={name:e.name,token:n.token,fence:r,ttl:o,minHold:this.first.keepFor(),fair:i};return this.names?{...a,names:[...this.names],
token:pd(this.#e.map(c=>c.claim.token))}:a}release(){return this.#g(e=>e.run(),e=>e.every(Boolean))}releaseQuietly(e){return this.#g(
n=>n.runQuietly(),n=>this.loss??n.find(Boolean),e)}#g(e,n,r){let o=this.locks.map(s=>s.endForRelease(r));return this.#c?.
resolve(Promise.all(o.map(s=>s.finished()))),this.names?wn(o.map(e)).then(n):e(o[0])}givenUp(){return this.#c??=pe(),this.#c.
promise}settled(){return this.#t===0?Promise.resolve():(this.#a??=pe(),this.#a.promise)}onDropped(){for(let e of this.locks)
this.context.localHolders.delete(e)}stop(){this.isUnconfirmed&&this.handOver();for(let e of this.locks)e.stop()}end(){for(let e of this.
locks)e.lose("closed")}};var xm=3e4;function Am(t){let{background:e,cleanUps:n}=t.context,{waitUntil:r,renew:o}=t.first.settings;if(!r||!o)return;
let s=new B,i=()=>s.cancel(wt()),a=M(e,xm,t.givenUp(),s).catch(()=>{}).then(()=>n.delete(l)),c=e.monotonic(),l={until:c+
xm,end:i,settled(){return i(),a}};n.add(l,c),ne(r,a)}function _m(t,e){if(typeof e=="function")return e;let n=typeof t=="object"?t:Fe,r=Te(e,"retry",Object.keys(Fe)),{factor:o=n.
factor,jitter:s=n.jitter}=r,i=vm("retry.min",r.min),a=vm("retry.max",r.max),c=i??Math.min(n.min,a??1/0),l=a??Math.max(n.
max,c);return l<c&&R("retry.max",r.max,`no shorter than "retry.min", so at least ${c} ms`),i===void 0&&l<Math.min(n.min,
Fe.min)&&!ys(r.max)&&R("retry.max",r.max,`a delay such as "${l}ms" (to limit the attempts, use "maxAttempts")`),{min:c,max:l,
factor:ht("retry.factor",o,o,1,864e5,"a number"),jitter:ht("retry.jitter",s,s,0,1,"a number")}}function vm(t,e){if(e!==void 0)
return typeof e=="number"?ht(t,e,e,0,864e5,"a number"):I(t,e,0,864e5)}var Lk=100;function Pk(t,e){if(typeof(Object(t).waitUntil??t)!="function"&&R(e,t,"a function, or an object with a waitUn\
til method"),typeof t=="function"&&Nk(t))throw new w("waitUntil cannot be called without its object. Pass the object ins\
tead: waitUntil: ctx.");return t}function Nk(t){if(t.name!=="waitUntil"||!/^waitUntil\(|\[native code]/.test(String(t)))
return!1;try{return t(Promise.resolve()),!1}catch(e){return e instanceof TypeError}}var Cm=(t,e)=>(n,r)=>I(r,n,t,e),Sr=(t,e)=>(n,r)=>t(
n)?n:R(r,n,e),Rr=Sr(t=>typeof t=="boolean","a boolean"),Lm={ttl(t,e){return hn(e,t),ir(t)},wait:Cm(0,1/0),maxOutage(t,e){
return Is(e,t),I(e,t,1,1/0)},maxAttempts:(t,e)=>ht(e,t,wo(t),1,1/0,"an integer"),retry:t=>t,commandTimeout:Cm(1,864e5),renew:Rr,
maxHold:t=>t,minHold(t,e){return hn(e,t),I(e,t,0,864e5)},fair:Rr,fence:Rr,owner:Sr(t=>qe(t,256),"a well-formed string of\
 at most 256 bytes"),signal:Sr(t=>t===null||typeof t.aborted=="boolean"&&typeof t.addEventListener=="function","an Abort\
Signal"),waitUntil:Pk,mode:Sr(t=>t==="exclusive"||t==="shared",'"exclusive" or "shared"'),limit:(t,e)=>ht(e,t,wo(t),1,1/0,
"an integer"),weight:(t,e)=>ht(e,t,wo(t),1,Lk,"an integer"),steal:Rr},Pm={ifAvailable:Rr,skipIfHeld:Rr,prefix:Sr(t=>qe(t,
1024),"a well-formed string of at most 1024 bytes"),clock:t=>t,onEvent:Sr(t=>typeof t=="function","a function")},Nm=Object.
keys(Lm);function Tr(t,e,n=[]){if(e===void 0)return t;let r=Te(e,"options",[...Nm,...n]);for(let o in r){let s=Lm[o]??Pm[o];
s&&(r[o]=s(r[o],o))}return"retry"in r&&(r.retry=_m(t.retry,r.retry)),r.mode==="exclusive"?{...t,weight:void 0,...r}:{...t,
...r}}function Oo(t){_c(t,[...Nm,...Object.keys(Pm)])}function Dm(t,e,n){Tr(n,e);let r=Im(t.ttl)??e?.ttl;return{...e,ttl:r,maxHold:Ik(e?.maxHold??n.maxHold,r),minHold:Im(t.minHold)??
e?.minHold,fair:t.fair||e?.fair}}function Im(t){return typeof t=="number"||gs(t)?`${t}ms`:t}function Ik(t,e){return t==null||
e===void 0?t:Math.max(I("maxHold",t,0,1/0),ir(e))}function Mm(t,e){if(e!==void 0&&e!==(j(t)??""))throw new w('restore() \
cannot change the "owner" of a lock. Remove the option, or set it in the call that acquires the lock.')}function $m({token:t,
fence:e,fair:n},r){typeof t!="string"&&R("token",t,"the token of a lease");let o=yd(t);if(!o.every(Rc))throw new w("The \
token was not created by holdfast. Pass the object that handOver() returned.");if(o.length!==r.length)throw new w(`The t\
oken is for ${o.length} locks, but "names" has ${r.length}. Pass the object that handOver() returned.`);e==null||Number.
isSafeInteger(e)&&e>0||R("fence",e,"a positive integer");let i={fence:e??void 0,wasQueued:!!n,isRestored:!0};return r.map(
(a,c)=>({...i,claim:{...a,token:o[c]}}))}var Dk=1e3,Mk=1/4,$k=1e3,Fk=50,qk=2e3,Hk=1e3,ii=class{#e;#t;#n=new Map;#r=new Map;constructor(e,n){this.#e=e,this.#t=n}get size(){
return this.#n.size}add(e,n){let{lock:r}=e.claim.keys,o=this.#r.get(r),s=this.#o(e,o,n),i=o&&o.streakBeganAt===s?o.until-
n:0;this.#n.set(r,{holder:e,grantedAt:n,streakBeganAt:s,unusedGap:i}),this.#r.delete(r)}#o({settings:e,calledAt:n},r,o){
let{transport:s}=this.#t;if(!(!s||s.wakeups)&&!(e.fair!==void 0||e.isShared||n===void 0))return r&&si(r,n)&&si(r,o)?r.streakBeganAt:
o}delete(e){let{lock:n}=e.claim.keys,r=this.#n.get(n);r?.holder===e&&(this.#n.delete(n),this.#s(n,r))}#s(e,{holder:n,grantedAt:r,
streakBeganAt:o,unusedGap:s}){if(o===void 0)return;let i=this.#e.monotonic(),a=i+Math.min(Mk*(i-r)+s,$k),c=o<r||Xn(n.claim.
token);this.#r.set(e,{from:i,until:a,streakBeganAt:o,expectsCall:c}),this.#r.size>Hk&&this.#r.delete(this.#r.keys().next().
value)}claimGap(e,n){let r=this.#r.get(e);return!r||r.isClaimed||!si(r,n)?!1:(r.isClaimed=!0,!0)}continuesLoop(e,{fair:n},r){
let o=this.#r.get(e);return!o?.expectsCall||n===!1?!1:si(o,r)&&r-o.streakBeganAt>=qk}isKeptByLoop(e,n){let r=this.#i(e);
if(r)return r.streakBeganAt!==void 0&&Xn(r.holder.claim.token);let o=this.#r.get(e);return!!o?.expectsCall&&n<Math.min(o.
until,o.from+Fk)}claimPoll(e,n,{yieldsToLoop:r}){let o=this.#i(e);if(!o)return!r;if(Uk(o.holder)&&!r)return!0;o.checkedAt??=
n;let s=n-o.checkedAt>=Dk;return s&&(o.checkedAt=n),s}#i(e){let n=this.#n.get(e);return n&&n.holder.deadline.left()>0?n:
void 0}},si=({from:t,until:e},n)=>n>=t&&n<=e;function Uk({claim:t,settings:e,wasQueued:n}){return Xn(t.token)||e.fair||n}var Wk=40;async function Vc({transport:t},e,n){let r=t?.getMany?e.length:Wk,o=[];for(;o.length<e.length;){let s=e.slice(
o.length,o.length+r).map(a=>n(a));if(o.push(...s),!await jk(s))break}return wn(o)}function jk(t){return new Promise(e=>{
let n=0;function r(){n++,n>=t.length/2&&e(!0)}Promise.allSettled(t.map(o=>o.then(r))).then(()=>e(n>0))})}function qm(t){let e=typeof t=="string"?Nt(t)>0:typeof t=="number";return I("grace",e?t:Object(t).grace??0,0,1/0)}async function Qc(t,e,n){
let r=e.monotonic()+n;for(let o=n;t.size&&o>0;o=r-e.monotonic()){let s=Promise.allSettled([...t].map(i=>i.settled()));await M(
e,o,s).catch(()=>{})}}function Fm(t,e){return Promise.all([...t].map(n=>n.end(e)))}async function Bk(t,e,n){let{settings:r}=t.
locks[0],o=t.locks.filter(({isCooldown:a})=>!a);t.stop(),(r.heldBy==="callback"||n>0&&o.length>0)&&await M(e,r.commandTimeout,
t.settled()).catch(()=>{});let i=o.filter(({isHeld:a})=>a);return t.end(),i}async function Gk({holds:t,clock:e,hasOnEvent:n},r){
let o=await Promise.all([...t].map(u=>Bk(u,e,r)));if(n)return;let[s,...i]=o.flat();if(!s)return;let{name:a}=s.keys,c=i.length>
0?` and ${i.length} more`:"",l=`close() left lock ${JSON.stringify(a)}${c} to expire, because the holder had not release\
d it. Stop the work when its signal aborts, release every lease, and give close() a "grace".`;Ro({kind:"closed",name:a,message:l},
e)}async function Hm(t,e,n){let{store:r,clock:o,waits:s,holds:i,commitments:a,cleanUps:c,closeListeners:l}=t,u=o.monotonic()+
e,d=[...i,...a];t.isClosed=e===0||d.length===0;for(let f of[...l])f();for(let f of[...s])f.onClose?.();t.isClosed||(await M(
o,e,Promise.all(d.map(f=>f.settled()))).catch(()=>{}),t.isClosed=!0),await Fm(s),await Qc(s,o,n),r.close?.(),await Qc(i,
o,u-o.monotonic()),await Gk(t,e);let m=o.monotonic();await Qc(c,o,n),await Fm(c,m)}var Kk=250,ai="force-release lock";async function jm(t,e,n,r){if(!r)return Wm(t,e,n);let{store:o}=t,{id:s,owner:i,fence:a}=r,
c=a!==void 0,l=u=>o.query({keys:n,settings:e},u,c);if(s!==void 0||i!==void 0){let u=await Pe(t,e,n.name,ai,l),d=u.holders?.
filter(([m])=>Vk(m,r));if(d?.length&&Um(u,a)){for(let[m]of d)await Pe(t,e,n.name,ai,f=>o.release({claim:{keys:n,settings:e,
token:m},purpose:"force"},f));return!0}}return s!==void 0?!1:Wm(t,e,n,async u=>{let d=await l(u);return Qk(d,i)&&Um(d,a)})}
function Vk(t,{id:e,owner:n}){return e!==void 0&&ks(t)!==e?!1:n===void 0||j(t)===n}function Qk(t,e){return e===void 0?t.
outcome==="held"||!!t.holders?.length:t.outcome==="held"&&t.owner===e}function Um(t,e){if(e===void 0)return!0;if(t.disputedFences?.
includes(e))throw new D({kind:"quorum",text:"the servers disagree about the fencing token",hint:'Check that all of them \
are running, or identify the holder by its "owner" alone',refused:!1,retryable:!0});return t.fence===e}function Yk(t){if(S(
t).situation==="blocked")return"blocked";throw t}async function Wm(t,e,n,r){let{store:o,tokens:s}=t,i={...e,fence:!0},a={
keys:n,settings:i,token:s.mint(i.owner,o.tag)},c={claim:a,purpose:"force"};try{let l=await Xk(t,a,r);return l&&await Pe(
t,i,n.name,ai,u=>o.release(c,u)),l}catch(l){throw t.isClosed||Ne(t,c),l}}async function Xk(t,e,n){let{store:r,clock:o}=t,
{settings:s}=e,{name:i}=e.keys,a=o.monotonic();for(let c=1;;c++){let l=await Pe(t,s,i,ai,d=>r.force(e,d,n).catch(Yk));if(l===
"blocked"){if(await gt(o,Kk,new B),t.isClosed)throw ye();a=o.monotonic();continue}if(l!=="busy")return l==="granted";let u=Math.
round(o.monotonic()-a);if(t.isClosed||u>=s.commandTimeout){let d=`Timed out after ${u} ms force-releasing lock ${JSON.stringify(
i)} because its holder kept changing. Stop its callers first.`;throw new ut(d,{lockName:i,waited:u,attempts:c})}}}var zk=["id","owner","fence","remaining","since","mode","weight"];function Jk(t,e,n){if(typeof n!="object"||n===null)return!1;
if(typeof e!="object")return Symbol.iterator in n;let r=n;return typeof r.get=="function"&&r.get(e)===t}var Bm=t=>typeof t==
"string"&&t!=="";function Gm(t,e){let[n,r]=e;if(e.length===0||Jk(t,n,r))return;n===void 0&&R("holder",n,"an object (to f\
ree any holder, leave it out)");let{id:o,owner:s,fence:i,mode:a}=Te(n,"holder",zk);if(o!==void 0&&!Bm(o)&&R("holder.id",
o,'the "id" of a holder from query()'),i!==void 0&&!Number.isSafeInteger(i)&&R("holder.fence",i,"an integer"),a!==void 0&&
o===void 0)throw new w('This "holder" has a permit, but no "id". Pass the whole holder from a new query().');if(o!==void 0||
i!==void 0||Bm(s))return{id:o,owner:s,fence:i};throw new w('This "holder" has no "id", "owner" or "fence" to tell it fro\
m a later one. To free any holder, leave it out.')}function Km(t){return t.split("*",1)[0]}function Vm(t,e){let[n="",...r]=t.split("*"),o=r.pop();if(o===void 0)return e===
t;let s=n.length;for(let i of r){let a=e.indexOf(i,s);if(a<0)return!1;s=a+i.length}return e.startsWith(n)&&e.slice(s).endsWith(
o)}var Zk=16;async function ci(t,e,n){let{name:r}=n,o=await Pe(t,e,r,"query lock",p=>t.store.query({keys:n,settings:e},p)),
{outcome:s,left:i,owner:a,fence:c,waiters:l,holders:u=[]}=o,d=i<0?1/0:i,m=s==="free"?0:d,f=u.map(([p,g])=>tR(p,c,g));s===
"held"&&f.push(eR(a||void 0,c,m));let h=f.length>0,y={name:r,held:h,kept:!h&&s!=="free",holders:f,remaining:m};return(l||
e.fair&&l!==void 0)&&(y.waiting=l),y}function eR(t,e,n){return{owner:t,fence:e,remaining:n,...e&&{since:Math.floor(e/1e3)}}}
function tR(t,e,n){let{weight:r}=me(t),o=ks(t);return{...o&&{id:o},owner:j(t),fence:e,remaining:n,mode:"shared",...r>1&&
{weight:r}}}function Qm(t){let[e]=t.length>0?t:["*"];if(e&&qe(e,1024))return e;He("The pattern of list()",e,'a string of\
 1 to 1024 bytes, such as "tenant:7:*"')}async function*Ym(t,e,n,r){let o=new Set,s=c=>Pe(t,e,n,"list locks with prefix",
l=>l(c)),i=[];async function a(){return(await wn(i.splice(0).map(l=>ci(t,e,l)))).filter(({remaining:l})=>l)}for await(let c of t.
store.scan(n+Km(r),s)){let l=Ps(n,c.slice(n.length));!l||o.has(c)||Vm(r,l.name)&&(o.add(c),i.push(l),i.length===Zk&&(yield*await a()))}
yield*await a()}var bn=class{size=0;#e;#t;add(e,n){for(let r=Math.min(2,this.size);r>0;r--){let o=this.#e;this.delete(o),o.until>=n-6e4?
this.#n(o):o.onDropped?.()}this.#n(e)}#n(e){e.list=this,e.before=this.#t,this.#t?this.#t.after=e:this.#e=e,this.#t=e,this.
size++}delete(e){let{list:n,before:r,after:o}=e;n===this&&(r?r.after=o:this.#e=o,o?o.before=r:this.#t=r,e.list=e.before=
e.after=void 0,this.size--)}*[Symbol.iterator](){for(let e=this.#e;e;e=e.after)yield e}};function Xm({length:t},e){return t<3?e:Object.defineProperty(e,"length",{value:t})}var li=class{#e;#t=new Set;#n={value:0,drawnAt:-1/0};constructor(e){this.#e=e}now(){return this.#e.now()}monotonic(){return this.#e.
monotonic()}randomBytes(e){return this.#e.randomBytes(e)}random(){let e=this.monotonic();return e-this.#n.drawnAt>25&&(this.#n=
{value:this.#e.random(),drawnAt:e}),this.#n.value}timer(e,n){let r=this.#r(e)??this.#o(e),o=()=>n();return r.callbacks.add(
o),{cancel:()=>this.#s(r,o),unref:()=>r.timer.unref()}}#r(e){let n=this.monotonic()+e;for(let r of this.#t)if(r.dueAt<=n&&
r.dueAt>=n-kr(e))return r}#o(e){let n=this.monotonic()+e,r=this.#e.timer(e,()=>{this.#t.delete(o);for(let s of o.callbacks)
s()}),o={dueAt:n,callbacks:new Set,timer:r};return this.#t.add(o),o}#s(e,n){e.callbacks.delete(n),!(e.callbacks.size>0)&&
(e.timer.cancel(),this.#t.delete(e))}};function ui(t){return{...t,clock:new li(t.clock),background:new li(t.background),
get closing(){return t.closing},get isClosed(){return t.isClosed}}}async function zm(t,e,n,{waitEndsAt:r,outageLimit:o}){let s=e.reduce((u,d)=>Math.max(u,d.fence),0),i=t.clock.monotonic(),
a=i+Ms(n,r-i),c=await rR(t,o,a,u=>yr(t,n.signal,Math.min(a,u),d=>oR(t,e,s,{retriesEndAt:a,outageEndsAt:u},d)));for(let[u,
d]of e.entries())d.onExtendReply(c[u]),d.left()<=lr(n.ttl)&&d.lose("expired");let l=e.find(u=>u.hasEnded);if(l)return l.
lossError();for(let u of e)u.restart(n,n.fence?s:void 0)}async function rR({clock:t},e,n,r){e.start(t.monotonic());try{for(;;){
let o=e.endsAt;try{return await r(o)}catch(s){if(!(Math.min(n,e.endsAt)>Math.max(o,t.monotonic())))throw s}}}finally{e.stop()}}
function oR({store:t,clock:e},n,r,{retriesEndAt:o,outageEndsAt:s},i){let a=t,c=n.map(d=>({lock:d,cancellation:new B})),l=()=>{
let d=qs();for(let{cancellation:m}of c)m.cancel(d)};i.abandon=l;let u=c.map(({lock:d,cancellation:m})=>{let f={store:t,clock:e,
name:d.keys.name,commandTimeout:Math.min(d.settings.commandTimeout,s-e.monotonic()),until:Math.min(o,s),cancellation:m,policy:"\
wait"};return We(f,"acquire lock",h=>a.join(d.claim,r,h))});return Promise.all(u).catch(d=>{throw l(),d})}var En=t=>/^\{"cron":1,.*?"runs":\[\[\d+,\d+,\d[\d,[\]]*\]\}$/s.test(t),Jm='{"cron":1,.-"runs":%[%[%d+,%d+,%d[%d,%[%]]*%\
]}';function Zm({owner:t,next:e,repeats:n,failedAt:r,runs:o}){let s=o.map(({scheduledAt:a,fence:c,startedAt:l,finishedAt:u})=>u===
void 0?[a,c,l]:[a,c,l,u]);return JSON.stringify({cron:1,...{owner:t||void 0,next:e,repeats:n||void 0,failedAt:r},runs:s})}
function di(t){if(!En(t))return;let{owner:e,next:n,repeats:r,failedAt:o,runs:s}=sR(t);if(!(e!==void 0&&typeof e!="string")&&
!(!Yc(n)||!Yc(r)||!Yc(o))&&!(!Array.isArray(s)||!s.every(iR)))return{owner:e,next:n,repeats:r,failedAt:o,runs:s.map(([i,
a,c,l])=>({scheduledAt:i,fence:a,startedAt:c,finishedAt:l}))}}var Yc=t=>t===void 0||typeof t=="number";function sR(t){try{
return JSON.parse(t)}catch{return{}}}function iR(t){return Array.isArray(t)&&t.length>=3&&t.every(Number.isSafeInteger)}var jt="=",Bt="!",mi=(t,e)=>`${t} ${jt}${e}`,ef=t=>`${t} ${Bt}`,tf=t=>`${t} `;function Or(t=""){let[e,n="",r=""]=/^([1-9]\d*) ([=!])/.
exec(t)??[];if(e)return{fence:n,kind:r,text:r===jt?t.slice(e.length):""}}var fi="match('^([1-9]%d*) ([=!])')",Xc=(t="")=>Number.
parseInt(t,10)||0,zc="match('^%d+')",hi=t=>En(Or(t)?.text??""),pi=`find('^%d+ ${jt}${Jm}$')`,xr="history";var U=`
local call, lock, record = redis.call, KEYS[1], KEYS[2]
local id = token:${ve} -- holdfast ${q}

local function ms(number) return ('%.0f'):format(number) end

local function reply(outcome, left, fence, value)
  local holder_id, label
  if value then holder_id, label = value:${Ed} end
  return { outcome, left or -1, fence or '', '=' .. (holder_id and #holder_id == ${23} and label or '') }
end

-- Returns the lock's last fencing token, the record's items, and the mark of this token ID if it has one.
local function read_record(token_id)
  local last_fence, items = (call('GET', record) or ''):match('^(%d*)(.*)$')
  local at = items:find(token_id, 1, true)
  return last_fence, items, at and items:sub(at - 1, at - 1)
end

-- Returns the next fencing token, which is at least the server time in microseconds, and how many ms it is ahead of it.\

local function next_fence(last_fence, time)
  local now = time[1] * 1000000 + time[2]
  local fence = math.max((tonumber(last_fence) or 0) + 1, now)
  assert(fence < ${Number.MAX_SAFE_INTEGER+1}, 'the last fence of this name is too large')
  return ('%.0f'):format(fence), math.ceil((fence - now) / 1000)
end

-- Records a new last grant, which makes the previous one spent. The last two arguments come from next_fence.
local function record_grant(granted_id, items, record_ttl, fence, ahead)
  if items:sub(1, 1) == '${T}' then items = '${ie}' .. items:sub(2) end
  call('SET', record, fence .. '${T}' .. granted_id .. items:sub(1, ${Ce}), 'PX', ms(ahead + record_ttl))
  return fence
end

-- Sets a key for the holder. If Redis is out of memory, PEXPIRE still works and lets the script's later writes through.\

local function write(key, value, ttl)
  if not pcall(call, 'SET', key, value, 'PX', ttl) then
    call('PEXPIRE', key, ttl)
    call('SET', key, value, 'PX', ttl)
  end
end
`,xo=`
if not held or held == token or held == '${"?"}' .. token then
  local left, fence = ttl, ''
  if held == token then left = call('PTTL', lock) end

  -- A token that is in the record keeps its fencing token while it has the lock, and is spent afterwards.
  if record_ttl ~= '' then
    local last_fence, items, mark = read_record(id)
    if not mark then
      fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
    elseif held and mark == '${T}' then
      fence = last_fence
    else
      return reply('spent')
    end
  end

  -- Acquire a free lock, or confirm a reservation.
  if not held then
    call('SET', lock, token, 'PX', ttl)
  elseif held ~= token then
    write(lock, token, ttl)
  end
  return reply('granted', left, fence)
end
`,Jc=`${xo}
return reply(held:${Ss} and 'relayed' or 'busy', wants_time_left == '1' and call('PTTL', lock), '', held)`,Zc=`
local token, ttl, record_ttl, wants_time_left = unpack(ARGV)
${U}
-- A wait's first request usually finds the lock free, so SET NX saves a billed command. Polls and tries usually do not.\

local is_set = false
if wants_time_left == '1' and record_ttl ~= '' then
  local ok, status = pcall(call, 'SET', lock, token, 'NX', 'PX', ttl)
  is_set = ok and status
end

if is_set then
  local ok, fence = pcall(function()
    local last_fence, items, mark = read_record(id)
    if mark then return nil end
    return record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end)
  if ok and fence then return reply('granted', ttl, fence) end

  -- The token is spent or a command failed. Undo the SET, and let the general path report it.
  call('DEL', lock)
end

local held = call('GET', lock)
`,nf=`${Zc}${Jc}`,rf=`
-- Before Redis 7, GT is an error.
if not pcall(call, 'PEXPIRE', lock, ttl, 'GT') then
  local left = call('PTTL', lock)
  if left >= 0 and left < tonumber(ttl) then call('PEXPIRE', lock, ttl) end
end
`,yi=`
local token, ttl = unpack(ARGV)
${U}
local held = call('GET', lock)
if held == token or held == '${"?"}' .. token then
  if ttl ~= '' then ${rf} end

  -- Confirm a reservation, because a failover can lose the write that first confirmed it. This write may fail in
  -- verify() if Redis is out of memory.
  if held ~= token then redis.pcall('SET', lock, token, 'KEEPTTL') end
  return reply('held', ttl ~= '' and ttl or call('PTTL', lock))
end

-- The token has lost the lock, so report how.
local mark = record and select(3, read_record(id))
if mark == '${fe}' then return reply('forced', -1, '', held) end
if held and held ~= '${"."}' .. token then return reply('busy', -1, '', held) end
return reply('gone', -1, '', held)`,of=`
local token, ttl, record_ttl, fence = unpack(ARGV)
${U}
if call('GET', lock) ~= token then return reply('gone') end
${rf}
local last_fence, items = read_record(id)
if (tonumber(last_fence) or 0) < tonumber(fence) then
  call('SET', record, fence .. items, 'PX', ms(math.max(call('PTTL', record), tonumber(record_ttl))))
end
return reply('held', ttl)`,el=`local held, kept = call('GET', lock), '${"."}' .. token
if held == token or held == '${"?"}' .. token then
  if keep_for == '0' then
    free_lock()
  else
    write_receipt()
    write(lock, kept, keep_for)
  end
  return reply('freed')
end

-- An earlier copy of this release has freed the lock, or left it to minHold.
if held == kept or has_receipt() then return reply('freed') end

-- The token does not hold the lock, and the record may say why.
if not record then return reply('gone') end
local last_fence, items, mark = read_record(id)
if mark == '${fe}' then return reply('forced') end
if mark or record_ttl == '' then return reply('gone', reach) end

-- Record the token as spent. The item of the last grant stays first.
local split = items:sub(1, 1) == '${T}' and ${Mt} or 0
local older = items:sub(split + 1, split + ${Ce-Mt})
local text = (last_fence == '' and 0 or last_fence) .. items:sub(1, split) .. '${ie}' .. id .. older
write(record, text, ms(math.max(call('PTTL', record), tonumber(record_ttl))))

-- A full record may have evicted the token.
return reply(#items < ${mo} and 'unrecorded' or 'gone', reach)`,Et=`
local token, keep_for, record_ttl, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[3]
${Er}${U}
${el}`,kn=`
local token, result_ttl, result = ARGV[1], unpack(ARGV, #ARGV - 1)
if redis.call('GET', KEYS[1]) == token then
  -- Without the function, Redis 6.2 starts its error with "=[C]: -1:", which the client does not recognize.
  local ok, reason = pcall(function() redis.call('SET', KEYS[#KEYS], result, 'PX', result_ttl) end)
  if not ok then
    if not result:${pi} then redis.call('DEL', KEYS[#KEYS]) end
    return { 'refused', -1, '', '=' .. (reason.err or reason) }
  end
end
`,tl=`
local function notify_flight(successor)
  if not held:${uo} then return end

  local stored = KEYS[#KEYS]:find('${Ft}', 1, true) == 1 and ARGV[#ARGV]:${fi}
  if not stored and successor and successor:${uo} then return end

  local hash = 0
  for at = 1, #KEYS[1] do hash = (hash * ${As} + KEYS[1]:byte(at)) % ${vs} end
  redis.pcall('PUBLISH', ('${xs}%d'):format(hash), stored and '${_s}' or '${or}')
end
`,sf=`
local token, ttl, record_ttl, expected = unpack(ARGV)
${U}
local held = call('GET', lock)
local last_fence, items, mark = read_record(id)
if held == token then
  -- Finish an earlier copy that was stopped before it wrote the record, in which the old holder is still the last grant\
.
  -- Any other mark comes from an earlier attempt with the same token.
  if mark ~= '${T}' then
    items = items:gsub('%${T}', '${fe}', 1)
    last_fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
  end
  return reply('granted', call('PTTL', lock), last_fence)
end
if held ~= expected then return reply(held and 'busy' or 'gone', -1, '', held) end

write(lock, token, ttl)
${tl}
notify_flight()

-- Move the old holder to the front of the record. If only minHold kept its lock, it was not forced out.
local marker, old_id = held:${bd}
if old_id and #old_id == ${23} then
  local at = items:find(old_id, 1, true)
  if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end
  local mark = marker == '${"."}' and '${ie}' or '${fe}'
  items = mark .. old_id .. items:gsub('%${T}', '${ie}', 1)
end

local fence = record_grant(id, items, record_ttl, next_fence(last_fence, call('TIME')))
return reply('granted', ttl, fence)`,af=`
local wants_value, token = ARGV[1], ''
${U}
local held = call('GET', lock)

local function describe_lock()
  if not held then return reply('free') end
  local left = call('PTTL', lock)
  if wants_value == '1' then return { 'held', left, '', '=' .. held } end
  if held:sub(1, 1) == '${"."}' then return reply('kept', left) end

  local fence = held:${Ts}
  if fence then return reply('shared', left, fence) end

  local holder_id = held:gsub('^%${"?"}', ''):${ve}
  local last_fence, _, mark = read_record(holder_id)
  return reply('held', left, #holder_id == ${23} and mark == '${T}' and last_fence, held)
end

local response = describe_lock()
if KEYS[3] then response[5] = call('ZCOUNT', KEYS[3], '0', '${Z}') end
return response`,Ke=`
local cursor, pattern = unpack(ARGV)
local page = redis.call('SCAN', cursor, 'MATCH', pattern, 'COUNT', '1000', 'TYPE', 'string')
local response = { '=' .. page[1] }
for i, key in ipairs(page[2]) do response[i + 1] = '=' .. key end
return response`;var nl=500,Ar=3,cf=`
local token, ttl, record_ttl, fair, suspect, other_ids = unpack(ARGV)
${U}
local count, ending = math.floor(#KEYS / ${Ar}), token:sub(${24})
local ids = token:${ve} .. ' ' .. other_ids

-- Points HELPERS at one lock, and returns its token's ID and its queue.
local function select_lock(position)
  local last_key = position * ${Ar}
  lock = KEYS[last_key - 2]
  record = KEYS[last_key - 1]
  local id_end = position * ${24} - 1
  return ids:sub(id_end - ${22}, id_end), KEYS[last_key]
end

-- Returns the response if this lock is busy. Otherwise, counts it if it is already the caller's.
local owned = 0
local function check_lock(position)
  local own_id, queue = select_lock(position)
  local held = call('GET', lock)
  if held == own_id .. ending then
    owned = owned + 1
    return
  end
  if not held and fair == '' then return end

  local waiters = call('ZCOUNT', queue, '0', '${Z}')
  if not held and waiters == 0 then return end

  local response = reply('busy', held and call('PTTL', lock) or 0, ms(position), held)
  response[5] = waiters
  return response
end

-- The lock that was busy last time probably still is, which saves reading the others.
suspect = tonumber(suspect)
local busy = check_lock(suspect)
for position = 1, count do
  if busy then break end
  if position ~= suspect then busy = check_lock(position) end
end
if busy then return busy end

-- A repeat finds every lock as this script has left it, and a first request finds no trace of its tokens.
local is_repeat = owned == count
if owned > 0 and not is_repeat then return reply('spent') end

local all_items, largest = {}, 0
for position = 1, count do
  local last_fence, items, mark = read_record((select_lock(position)))
  local recorded = tonumber(last_fence) or 0
  if is_repeat and (mark ~= '${T}' or (position > 1 and recorded ~= largest)) then return reply('spent') end
  if mark and not is_repeat then return reply('spent') end
  all_items[position] = items
  largest = math.max(largest, recorded)
end
if is_repeat then return reply('granted', call('PTTL', KEYS[1]), ms(largest)) end

local fence, ahead = next_fence(largest, call('TIME'))
for position = 1, count do
  local own_id = select_lock(position)
  record_grant(own_id, all_items[position], record_ttl, fence, ahead)
  call('SET', lock, own_id .. ending, 'PX', ttl)
end
return reply('granted', ttl, fence)`;var aR=6e4,gi=class{current;#e;#t;constructor(e,{steal:n}){this.#e=e,this.#t=e.store;let{transport:r,oneByOneUntil:o}=this.#t,
s=typeof r.getMany=="function"&&!r.nodes,i=e.clock.monotonic()>=o;this.current=s&&i&&!n?nl:1}shorten(e,n){if(e==="split"&&
this.current===nl){this.current=Math.ceil(n/2);return}this.current=1,this.#t.oneByOneUntil=this.#e.clock.monotonic()+aR}};var wi=class{claims;hasReply=!1;#e;#t=0;#n=1;constructor(e,n){this.#e=e,this.claims=n}get mayHoldLocks(){return this.#t>
0}run(e){return e(n=>this.#r(n))}async#r(e){let{pipelines:n,connection:r}=this.#e.transport;this.#t++;let o=this.#o(e),i=n===
!0||r==="single"?this.readLocks(e).catch(()=>{}):void 0,a=await o.catch(c=>{throw S(c).refused&&this.#t--,c});return this.
hasReply=!0,this.#s(a),{...a,earlyRead:i}}#o(e){let[{token:n,settings:r},...o]=this.claims,{ttl:s,recordTtl:i,fair:a}=r,
c=o.map(d=>F(d.token)).join(" "),l=this.claims.flatMap(d=>ft(d.keys)),u={token:n,ttl:s,recordTtl:i,fair:a,suspect:this.#n,
otherIds:c};return this.#e.script(async d=>d(e),"list-acquire",l,u)}#s({outcome:e,fence:n,position:r=0}){if(e==="granted"&&
!n)throw V([e]);if(e==="busy"){if(!this.claims[r-1])throw V([e]);this.#t--,this.#n=r}}async readLocks(e){let n=await this.#e.
getMany(this.claims.map(({keys:r})=>r.lock),e);if(!Array.isArray(n)||n.length!==this.claims.length)throw V("getMany");return n}confirms({
outcome:e,position:n=0},r){return e==="busy"?r[n-1]!=null:this.claims.every(({token:o},s)=>r[s]===o)}};var cR=4,bi=class{acquisition;#e;#t;#n;#r=new Map;#o;constructor(e,n,r){this.#e=e,this.#t=e.store,this.#n=n;let o=s=>(this.#o=
s,this);this.acquisition=new Ie(e,n.names[0],n.settings,{...r,beginWait:o})}run(){return tt(this.acquisition)}get script(){
let{claim:e}=this.acquisition,n=this.#r.get(e)??new wi(this.#t.runner,this.#s(e));return this.#r.set(e,n),n}#s(e){let n=e.
token.slice(23),r=()=>this.#e.tokens.mint(void 0)+n;return this.#n.names.map(o=>o===e.keys?e:{...e,keys:o,token:r()})}get tag(){
let{settings:e,names:n}=this.#n;return e.fair||n.some(this.#o.continuesLoop)?":":void 0}get needsCleanup(){let{hasReply:e,
mayHoldLocks:n}=this.script;return e||n}listClaimsInDoubt(e){let n=this.#r.get(e);return n?.mayHoldLocks?n.claims.slice(
1):[]}async attempt({send:e}){let n;try{n=await this.script.run(e)}catch(r){return this.#i(lf(r),r)}if(n.outcome==="spen\
t")return this.#i("split");try{return await(n.outcome==="granted"?this.#c(n):this.#l(n))}catch(r){return this.#i(lf(r)??
this.#a(S(r)),r)}}#i(e,n){if(this.acquisition.wait.cancellation.throwIfCancelled(),!e)throw n;return{outcome:"served",obstacle:e,
failure:n?S(n):void 0}}#a({retryable:e}){let{schedule:n}=this.acquisition;return n.waits&&e&&!n.isCutShort(this.#e.clock.
monotonic())?"split":void 0}async#c(e){if(!await this.#u(e))return this.#i("distrust");let{left:r,fence:o,mono:s,wall:i}=e;
return{outcome:"granted",left:r,fence:o,mono:s,wall:i}}async#l(e){let{left:n,owner:r,waiters:o,position:s=0}=e,{schedule:i}=this.
acquisition,c={outcome:"busy",keys:this.#n.names[s-1],left:n,owner:r,neverExpires:n<0};if(!i.waits||!i.maySend(1))return await this.#u(
e)?c:this.#i(c);if(this.script.mayHoldLocks)return this.#i(c);if(o)return this.#i(c);if(this.#e.clock.monotonic()>=this.#n.
pollsUntil)return this.#i(c);let u=this.#o.pause();return{...c,pause:rl(this.#t,this.#n.settings)?u/cR:u}}async#u(e){let{
script:n}=this,{earlyRead:r}=e,o=r&&await this.#d(()=>r);return o&&n.confirms(e,o)?!0:n.confirms(e,await this.#d(s=>n.readLocks(
s)))}#d(e){let{clock:n}=this.#e,{schedule:r,wait:o,settings:s}=this.acquisition,i=Math.max(1,Math.min(s.commandTimeout,r.
attemptEndsAt-n.monotonic()));return M(n,i,e(i),o.cancellation)}};function rl({transport:t},{fair:e}){return!!t?.wakeups&&
e!==!1}function lf(t){let e=S(t);return Qd(e)||mr(t)?"distrust":fr(e)||Yd(e)||e.kind==="configuration"&&!e.retryable?"sp\
lit":void 0}var lR=(t,e)=>t.lock<e.lock?-1:1,uR=500,dR=1/4,mR=1e3,Ao=-1/0,Ei=class{#e;#t;#n;#r;#o;#s;#i;#a;#c;#l;#u;#d;#m=[];#f=!1;#h=0;#p=0;constructor(e,n,r){
this.#e=Object.assign(ui(e),{emit:fR(e.emit)}),this.#t=e,this.#n=n,this.#r=n.toSorted(lR),this.#o=r,this.#s={...r,minHold:0,
maxHold:1/0,fence:!0,renew:!0},this.#i=e.clock.monotonic(),this.#a=this.#i+(r.ifAvailable?0:r.wait),this.#c=n.filter(({lock:o})=>e.
localHolders.claimGap(o,this.#i)),this.#l=new yn(e,void 0,()=>this.#a),this.#u=new Wt(e,r),this.#d=new gi(e,r)}run(){return this.#l.
run(()=>this.#w())}async#w(){let{clock:e}=this.#e;try{for(;await this.#g()==="acquired";){if(this.#f)return this.#y();let n={
waitEndsAt:this.#a,outageLimit:this.#u},r=await zm(this.#e,this.#m,this.#o,n);if(!r)return this.#y();if(this.#p++,await this.#E(
this.#a-e.monotonic()),e.monotonic()>=this.#a||this.#p>=this.#o.maxAttempts)throw r}await this.#E(2*this.#o.commandTimeout);
return}catch(n){throw de(n,"TIMEOUT")?await this.#E(uR).catch(()=>{}):this.#_(),n}finally{this.#u.stop(),this.#l.finish()}}#y(){
let e=new Map(this.#m.map(r=>[r.keys,r])),n=this.#n.map(r=>e.get(r));return new Ge(this.#t,this.#m,n)}async#g(){let e=await this.#O(
this.#r,this.#b());return e==="acquired"||e==="unavailable"?e:e==="one by one"?this.#S():pt(this.#o)&&!this.#o.fair?(await this.#k(
e),this.#S()):this.#S(e)}#b(){let{store:e}=this.#e,{fair:n,wait:r,maxAttempts:o}=this.#o;if(n)return Ao;let s=o<1/0||!e.
transport?.sharesProcess;return rl(e,this.#o)&&s?Ao:this.#i+Math.min(r*dR,mR)}async#k(e){await this.#E(this.#o.commandTimeout),
await this.#T(e.keys);let n=this.#r.slice(0,this.#r.indexOf(e.keys));await this.#O(n,Ao)!=="acquired"&&await this.#E(this.#o.
commandTimeout)}async#S(e){let n=this.#r,r=e;for(;this.#m.length<n.length;){let o=this.#m.length,s=r?n.indexOf(r.keys,o):
n.length,i=s-o<=1||this.#d.current===1,a=n[o],c=i?await this.#T(a):await this.#O(n.slice(o,s),Ao);if(c==="unavailable")return c;
typeof c=="object"?r=c:i&&r?.keys===a&&(r=void 0)}return"acquired"}async#T(e){let n=new Ie(this.#e,e,this.#s,this.#A()),
r=await tt(n);return r?.outcome!=="granted"?"unavailable":(this.#v(n),this.#m.push(bt.granted(this.#e,n,r)),"acquired")}async#O(e,n){
for(let r=0;r<e.length;){if(this.#d.current===1)return"one by one";let o=e.slice(r,r+this.#d.current),s={names:o,settings:this.#s,
pollsUntil:r>0?Ao:n},i=new bi(this.#e,s,this.#A()),a=await i.run();if(!a)return"unavailable";if(this.#v(i.acquisition),a.
outcome==="granted"){this.#C(i,a),r+=o.length;continue}if(i.script.mayHoldLocks&&await this.#L(i.acquisition,a.failure),
typeof a.obstacle=="object")return a.obstacle;this.#d.shorten(a.obstacle,o.length)}return"acquired"}#C({acquisition:e,script:n},r){
let{claims:o}=n;this.#f=o.length===this.#n.length;let s=this.#f?this.#o:this.#s,i={...r,fence:s.fence?r.fence:void 0};for(let a of o){
let c={claim:{...a,settings:s},settings:s,calledAt:this.#i};this.#m.push(bt.granted(this.#e,c,i))}for(let{keys:a}of o.slice(
1))e.report.onAcquired(a)}async#L({cleanup:e,report:n},r){let o=this.#e.clock.monotonic();this.#u.start(o);let s=Math.min(
Ms(this.#o,this.#a-o),this.#u.endsAt-o),i=await this.#x(s,e);if(yt(this.#o)&&this.#u.carryOver(),this.#u.stop(),!i)throw n.
record(r??ke(s)),n.reportOutage()}#A(){return{calledAt:this.#i,claimedGaps:this.#c,mayOverrun:this.#h++>0,countEarlierRetries:()=>this.#p,
outageLimit:this.#u}}#v({schedule:e}){this.#p+=(this.#o.steal?e.attempts:e.requestsSent)-1}#_(){let e=this.#m.splice(0).
map(n=>n.endForRelease().runQuietly());return ne(this.#o.waitUntil,Promise.all(e))}async#E(e){this.#m.length>0&&await this.#x(
e,this.#_())}async#x(e,n){let{clock:r}=this.#e;return e<=0?!1:yr(this.#e,this.#o.signal,r.monotonic()+e,o=>M(r,e,n,o).then(
()=>!0,()=>!1))}};function fR(t){let e=new Set;return n=>{if(n.type==="waiting"){if(e.has(n.name))return;e.add(n.name)}t(
n)}}function Rn(t,e){return e?[...t,e.key]:t}function vo(t,e,n){return!e||e.refusedBy?.has(t)?n(void 0):n(e).catch(r=>{if(!pR(
r))throw r;return hR(t,e,()=>n(void 0))})}async function hR(t,e,n){e.refusedBy??=new Set,e.refusedBy.add(t);try{return await n()}catch(r){
throw mr(r)&&e.refusedBy.delete(t),r}}function pR(t){let e=S(t);return e.controlFlow?!1:!e.retryable||Hs(t)||fr(e)}function Sn(t,{
outcome:e,left:n},r){if(!r||n<0)return e;let o=qt(t,r.began)<n/2;return e==="gone"?o?"missing":"gone":e==="unrecorded"?o?
"unrecorded":"gone":e}var yR=["wantsFence"],nt={acquire:{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft"],outcomes:["granted","\
busy","relayed","spent"]},extend:{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"]},release:{
kind:"release",args:["token","keepFor","recordTtl","receiptMode"],outcomes:["freed","gone","forced","unrecorded"]},force:{
kind:"force",args:["token","ttl","recordTtl","expected"],outcomes:["granted","busy","gone"]},query:{kind:"query",args:["\
wantsValue"],outcomes:["held","shared","kept","free"]},scan:{kind:"list",args:["cursor","pattern"],outcomes:[]},join:{kind:"\
acquire",args:["token","ttl","recordTtl","fence"],outcomes:["held","gone"]},"list-acquire":{kind:"acquire",args:["token",
"ttl","recordTtl","fair","suspect","otherIds"],outcomes:["granted","busy","spent"],counted:["busy"],numbers:{busy:"posit\
ion"}},"queue-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address","entryTtl","waited","fair"],outcomes:["\
granted","spent","busy","waiting","watch","handed"],counted:["waiting","watch","handed"],texts:{handed:"value"}},"queue-\
release":{kind:"release",args:["token","keepFor","recordTtl","address","nextToken","nextTtl","receiptMode"],outcomes:["f\
reed","granted","gone","forced","unrecorded"]},"shared-acquire":{kind:"acquire",args:["token","ttl","recordTtl","address",
"entryTtl","waited","fair"],outcomes:["granted","spent","busy","waiting","watch","handed"],counted:["waiting","watch","h\
anded"],texts:{handed:"value"}},"shared-extend":{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","bu\
sy"]},"shared-release":{kind:"release",args:["token","keepFor","recordTtl","address","forced","receiptMode"],outcomes:["\
freed","gone","forced","unrecorded"]},"shared-query":{kind:"query",args:["unused"],outcomes:[]},"quorum-acquire":{kind:"\
acquire",args:["token","ttl","recordTtl","wantsTimeLeft","wantsUptime"],outcomes:["granted","busy","spent"],texts:{granted:"\
run",busy:"value"}},"quorum-extend":{kind:"extend",args:["token","ttl"],outcomes:["held","gone","forced","busy"],numbers:{
gone:"serverTime"}},"quorum-repair":{kind:"acquire",args:["token","ttl","recordTtl","fence","deadline"],outcomes:["held",
"gone"]},"quorum-release":{kind:"release",args:["token","keepFor","recordTtl","receiptMode"],outcomes:["freed","gone","f\
orced","unrecorded"]},"quorum-query":{kind:"query",args:["unused"],outcomes:["held","free"],texts:{held:"value"}},"fligh\
t-acquire":{kind:"acquire",args:["token","ttl","recordTtl","wantsTimeLeft","failuresAfter","resultsAfter"],outcomes:["gr\
anted","busy","relayed","flying","spent","kept","failed"],texts:{kept:"result"}},"flight-query":{kind:"acquire",args:["w\
antsFence"],outcomes:["kept","failed","free"],texts:{kept:"result"}},"flight-store":{kind:"release",args:["token","resul\
tTtl","result"],outcomes:["held","gone"]},"result-release":{kind:"release",args:["token","keepFor","recordTtl","receiptM\
ode"],outcomes:["freed","gone","forced","unrecorded","refused"],texts:{refused:"reason"}},"result-queue-release":{kind:"\
release",args:["token","keepFor","recordTtl","address","nextToken","nextTtl","receiptMode"],outcomes:["freed","granted",
"gone","forced","unrecorded","refused"],texts:{refused:"reason"}}};function Q(t,e){let n=nt[t].args,r={};for(let[o,s]of n.
entries())r[s]=e[o]??"";return r}function kt(t,e){let n=nt[t].args,r=[];for(let s of n)r.push(gR(e[s]));let o=s=>r[s]===
""&&yR.includes(n[s]);for(;o(r.length-1);)r.pop();return r}function gR(t){return t===void 0||t===!1?"":t===!0?"1":`${t}`}
function uf(t,{resultTtl:e,result:n}){return[...t,`${e}`,n]}function df(t){let[e="",n=""]=t.slice(-2);return{releaseList:t.
slice(0,-2),resultTtl:e,result:n}}var mf=t=>t<1/0?t:void 0,Gt=class{transport;clock;#e;#t=e=>{throw new D(Ue(this.transport,e))};constructor(e,n,r){this.transport=
e,this.clock=n,this.#e=r}script(e,n,r,o,s={}){let i=typeof o=="function"?()=>kt(n,o()):kt(n,o);return this.run(e,n,r,i,s)}run(e,n,r,o,s={}){
let i=this.#e[n],{replies:a=nt[n],onLate:c}=s,l=({reply:m,sentAt:f})=>$d(m,a,f),u;return e(m=>{let f=typeof o=="function"?
o():o;return u=this.#n(()=>this.transport.eval(i,r,f,mf(m))),u}).then(l,m=>{let f=Ue(this.transport,m);throw c&&f.kind===
"timeout"&&u.then(l).then(c,()=>{}),new D(f)})}#n(e){let n=he(this.clock);return e().then(r=>({reply:r,sentAt:n}))}list(e,n,r,o){
let s=this.#e[n],i=kt(n,o);return e(a=>this.transport.eval(s,r,i,mf(a))).then(Dc,this.#t)}set({keys:e,token:n,settings:r},o){
let s={nx:!0,px:r.ttl};return o(a=>this.#n(()=>this.transport.set(e.lock,n,s,a))).then(({reply:a,sentAt:{mono:c,wall:l}})=>{
if(a!==null){if(a!=="OK")throw V(a);return{outcome:"granted",left:r.ttl,fence:void 0,mono:c,wall:l}}},this.#t)}async getMany(e,n){
try{return await this.transport.getMany?.(e,n)}catch(r){return this.#t(r)}}async acquire({keys:e,token:n,settings:r},{fence:o,
wantsTimeLeft:s},i){let a={token:n,ttl:r.ttl,recordTtl:o?r.recordTtl:void 0,wantsTimeLeft:s},c=await this.script(i,"acqu\
ire",[e.lock,e.record],a);if(c.outcome==="granted"&&o!==!!c.fence)throw V([c.outcome]);return c}release({sendWithResult:e},n){
return e?.(n)??this.run(n.send,n.name,n.keys,n.args)}async*scan(e,n){let[r=""]=e.split("\\E",1),o=`${r.replace(/[\\*?[\]^-]/g,
"\\$&")}*`,{transport:s}=this;s.refreshNodes&&await n(async()=>s.refreshNodes?.().catch(this.#t));for(let i of s.nodes?.()??
[s]){let a="0";do{let c=kt("scan",{cursor:a,pattern:o}),l=await n(()=>wR(i,e,c).catch(this.#t));a=l.shift(),yield*l.filter(
u=>u.startsWith(e))}while(a!=="0")}}};function wR(t,e,n){return t.connection==="single"?bR(t,e,n):ER(t,e,n)}async function bR(t,e,n){
try{return ki(await t.eval(Ke,[e],n))}catch(r){if(!Vd(Ue(t,r)))throw r;return ki(await t.eval(Ke,[],n))}}async function ER(t,e,n){
try{return ki(await t.eval(Ke,[],n))}catch(r){if(!fr(Ue(t,r)))throw r;return t.eval(Ke,[e],n).then(ki,()=>{throw r})}}function ki(t){
let e=Dc(t);if(!e.length)throw V(t);return e}var ff=`
local stored = redis.call('GET', KEYS[3]) or ''
local fence, kind = stored:${fi}
`,hf=`
local function read_last_fence()
  local known = tonumber((redis.call('GET', KEYS[2]) or ''):match('^%d+') or 0)
  if known > 0 then return ('%.0f'):format(known) end

  local time = redis.call('TIME')
  return ('%.0f'):format(time[1] * 1000000 + time[2])
end
`,pf=`
local token, ttl, record_ttl, wants_time_left, failures_after, results_after = unpack(ARGV)
${ff}${hf}
-- Return what is stored if it is new enough.
local function is_newer(after) return after ~= '' and tonumber(fence) > tonumber(after) end
if kind == '${jt}' and is_newer(results_after) then return { 'kept', -1, fence, stored:sub(#fence + 2) } end
if kind == '${Bt}' and is_newer(failures_after) then return { 'failed', -1, fence, '=' } end

-- Otherwise, try to become the caller that computes.
${U}
local held = call('GET', lock)
local function acquire() ${Jc}
end
local response = acquire()
if response[1] == 'granted' then
  if kind == '${Bt}' then redis.call('DEL', KEYS[3]) end
  if stored:${pi} then response[4] = '=${xr}' end
  return response
end

-- Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
if results_after == '' then
  response[3] = read_last_fence()
elseif kind then
  response[3] = fence
end
if response[1] == 'relayed' and held:${uo} then response[1] = 'flying' end
return response`,yf=`
local wants_last = ARGV[1]
${ff}${hf}
if wants_last == '1' then return { 'free', -1, read_last_fence(), '=' } end
if not kind then return { 'free', -1, '', '=' } end
if kind == '${Bt}' then return { 'failed', -1, fence, '=' } end
return { 'kept', -1, fence, stored:sub(#fence + 2) }`,vr=`
local token, ttl, value = unpack(ARGV)
${U}
local stored_fence = tonumber((call('GET', KEYS[3]) or ''):${zc} or 0)
local fence = tonumber(value:${zc})
if stored_fence == fence then return reply('held') end
if stored_fence > fence or call('GET', lock) ~= token then return reply('gone') end

call('SET', KEYS[3], value, 'PX', ttl)
return reply('held')`;var ol=`
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
`,sl=`
local queue, entry = KEYS[3], address .. ' ' .. token

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function dequeue(entry, id)
  if call('ZREM', queue, entry, id) == 0 then return end
  if redis.pcall('ZCOUNT', queue, '0', '${Z}') == 0 then call('DEL', queue) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that\

-- a long queue cannot block Redis.
local function first_waiter()
  for _ = 1, ${nr} do
    local entry = call('ZRANGE', queue, '0', '0')[1] or ''
    local address, token = entry:match('^(%S+) (.*)$')
    if not token then return end

    local id, left = token:${ve}, math.floor((call('ZSCORE', queue, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${po} and not items:find(id, 1, true) then
      return { entry = entry, address = address, token = token, id = id, left = left }
    end
    dequeue(entry, id)
  end
end

-- Publishes the waiter's ID, unless it polls.
local function wake(waiter)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id) end
end

-- Hands the lock to the first waiter, unless that is this caller, and returns the lock's new value. The ? reserves the
-- lock until the waiter confirms, or a caller that releases and reacquires would always win. The reservation expires
-- with the waiter's entry, so the longer ago a waiter crashed, the less it delays the others.
local function hand_over()
  local waiter = first_waiter()
  if not waiter or waiter.token == token then return end

  dequeue(waiter.entry, waiter.id)
  record_grant(waiter.id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, '${"?"}' .. waiter.token, 'PX', ms(waiter.left))
  wake(waiter)
  return '${"?"}' .. waiter.token
end
`,gf=`${ol}
local last_fence, items, mark = read_record(id)
${sl}`,il=`
if entry_ttl == '' then return reply('busy', left, '', held) end

-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', queue, '${yo}')

-- Refresh the address, which keeps all of its entries alive.
call('ZADD', queue, ms(now + entry_ttl), address)

local ahead = call('ZRANK', queue, entry)
if not ahead then
  -- Remove expired addresses.
  call('ZREMRANGEBYSCORE', queue, '${Z+1}', ms(now))

  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.\

  local began_at = now - ${$t} - (tonumber(waited) or 0)
  local back = waited == '' and call('ZREVRANGEBYSCORE', queue, '${Z}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', queue, ms(math.max((back or 0) + 1, began_at)), entry)

  -- A queue that this script has created has no TTL yet.
  ahead = call('ZRANK', queue, entry)
  if ahead == 0 then call('PEXPIRE', queue, '${yo}') end
end

if held:sub(1, 1) == '${"?"}' then return { 'handed', left, '', '=' .. held, ahead } end

-- The first waiter has to watch a holder whose release will not notify it.
local may_sleep = ahead > 0 or held:sub(1, 1) == '${"."}' or held:${Ss}
local response = reply(may_sleep and 'waiting' or 'watch', left, '', held)
response[5] = ahead
return response`,wf=`
local function fast_grant(token, ttl, ...)
  -- The record must be empty or start with a timestamp and its grant, and the token must be new to it.
  local text, id = redis.call('GET', KEYS[2]) or '', token:${ve}
  if text ~= '' then
    if text:sub(${_e+1}, ${_e+1}) ~= '${T}' then return end
    if text:find(id, 1, true) then return end
  end

  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${_e})) or 0) then return end

  if ... then redis.call('ZREM', KEYS[3], ...) end
  local items = id .. text:sub(${_e+1}, ${_e+Ce}):gsub('%${T}', '${ie}', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '${T}' .. items, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`,bf=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${wf}
local held = redis.call('GET', KEYS[1])
local may_overtake = waited == '' and fair == ''

-- Grant without reading the queue if the lock is free and the caller may overtake, or if it is already the caller's.
if not held and may_overtake then
  local fence = fast_grant(token, ttl)
  if fence then return fence end
end
${U}
if held or may_overtake then ${xo} end

${gf}
-- A token that is in the record but does not have the lock is spent.
if mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A free lock goes to the first waiter. It stays free only if nobody is ahead of this caller.
if not held then held = hand_over() end
if not held then
  dequeue(entry, id)
  local fence = record_grant(id, items, record_ttl, next_fence(last_fence, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end

local left = call('PTTL', lock)
${il}`,_o=`
local token, keep_for, record_ttl, address, next_token, next_ttl, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[4]
${Er}${wf}
local held = redis.call('GET', KEYS[1])
local holds = held == token or held == '${"?"}' .. token
local frees = holds and keep_for == '0'
${tl}
if frees then
  local first_entry, second_member = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))

  -- Nobody is waiting, so free the lock.
  if not first_entry then
    notify_flight()
    free_lock()
    return ${1}
  end

  write_receipt()

  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  if first_entry == address .. ' ' .. next_token then
    local fence = fast_grant(next_token, next_ttl, first_entry, address .. ' ' .. token)
    if fence then
      notify_flight(next_token)
      -- An entry contains a space, and an address does not.
      local has_entries = (second_member or ''):find(' ', 1, true)
      if not has_entries then redis.call('DEL', KEYS[3]) end
      return fence
    end
  end
end

${U}${gf}
-- With minHold, or when the first waiter gives up, no release may follow, so the next waiter must learn when the lock
-- expires.
local must_wake = not frees and (holds or call('ZRANK', queue, entry) == 0)
dequeue(entry, id)

-- Hand the lock over to the first live waiter.
local successor
if frees then successor = hand_over() end
if holds then notify_flight(successor) end
if successor then return ${1} end

-- Nobody got the lock, so the rest is an ordinary release.
if must_wake then wake(first_waiter()) end
${el}`;var Ef=`
local wants_uptime = ARGV[5]
local function acquire() ${Zc}${xo}
  return { 'busy', wants_time_left == '1' and call('PTTL', lock) or -1, '', '=' .. held }
end
local response = acquire()
if response[1] ~= 'granted' or wants_uptime ~= '1' then return response end

-- The server may deny INFO.
local ok, info = pcall(redis.call, 'INFO', 'server')
if ok and type(info) == 'string' then
  local function info_field(name)
    local _, at = info:find(name, 1, true)
    return at and info:match('^%-?%w+', at + 1) or ''
  end
  response[4] = '=' .. info_field('run_id:') .. ' ' .. info_field('uptime_in_seconds:')
end
return response`,kf=`
local function extend() ${yi}
end
local response = extend()

if response[1] == 'gone' then
  local time = redis.call('TIME')
  response[3] = ('%.0f'):format(time[1] * 1000000 + time[2])
end
return response`,Rf=`
local token, ttl, record_ttl, agreed, deadline = unpack(ARGV)
-- Some versions of gopher-lua overwrite another local if these are a single assignment.
agreed = tonumber(agreed)
deadline = tonumber(deadline)
${U}
local held, time = call('GET', lock), call('TIME')
local now = time[1] * 1000000 + time[2]
local last_fence, items, mark
if record_ttl ~= '' then last_fence, items, mark = read_record(id) end

-- Restore the lock.
local has_ended = mark == '${er}' or mark == '${fe}'
if not held and ttl ~= '' and not has_ended and now <= deadline then
  call('SET', lock, token, 'PX', ttl)
  held = token
end
if held ~= token then return reply('gone') end

-- Make this token the last grant, with at least the agreed fencing token.
if record_ttl ~= '' then
  local recorded = tonumber(last_fence) or 0
  if mark ~= '${T}' or recorded < agreed then
    local fence = math.max(agreed, recorded)
    local at = mark and items:find(id, 1, true)
    if at then items = items:sub(1, at - 2) .. items:sub(at + ${23}) end

    last_fence = ('%.0f'):format(fence)
    local text = last_fence .. '${T}' .. id .. items:gsub('%${T}', '${ie}'):sub(1, ${Ce})
    call('SET', record, text, 'PX', ms(math.max(0, math.ceil((fence - now) / 1000)) + record_ttl))
  end
end
return reply('held', call('PTTL', lock), last_fence)`,Ri=`
local token, _, record_ttl = unpack(ARGV)
local function release() ${Et}
end
local response = release()

-- Change the token's mark, unless it was forced out.
if record_ttl ~= '' and response[1] then
  local text = redis.call('GET', KEYS[2]) or ''
  local at = text:find(token:${ve}, 1, true)
  local mark = at and text:sub(at - 1, at - 1)
  if mark == '${T}' or mark == '${ie}' then
    redis.pcall('SET', KEYS[2], text:sub(1, at - 2) .. '${er}' .. text:sub(at), 'KEEPTTL')
  end
end
return response`,Sf=`
local token = ''
${U}
local held = call('GET', lock)
if not held then return reply('free') end

local holder_id = held:${ve}
local last_fence, _, mark = read_record(holder_id)
return { 'held', call('PTTL', lock), #holder_id == ${23} and mark == '${T}' and last_fence or '', '=' .. held }`;var Tf=t=>String(t).slice(1),Of=`${ol}
local held = call('GET', lock)
local shared_fence = held and held:${Ts}
local is_shared = type(shared_fence) == 'string'
local score = tonumber(call('ZSCORE', holders, token))
local is_active = score and score > now

-- Returns a token's limit, which is 0 if it wants an exclusive lock, and its weight.
local function terms_of(other)
  local limit, weight = other:${kd}
  return limit == '*' and math.huge or tonumber(limit) or 0, tonumber(weight) or 1
end

local function list_further_permits(other)
  local members, _, weight = {}, terms_of(other)
  for number = 2, weight do members[number - 1] = ${Sd} end
  return members
end

-- Scores all permits of a token in one write, so that a stopped script cannot leave only some of them.
local function hold_permits(other, expiry, marker)
  local list = { expiry, (marker or '') .. other }
  for _, member in ipairs(list_further_permits(other)) do
    list[#list + 1] = expiry
    list[#list + 1] = member
  end
  call('ZADD', holders, unpack(list))
end

-- Returns the largest score, or 0 if there is none.
local function read_latest()
  return tonumber(call('ZREVRANGEBYSCORE', holders, '+inf', '-inf', 'WITHSCORES', 'LIMIT', '0', '1')[2] or 0)
end

-- A shared lock expires with its last holder.
local function set_expiry(latest)
  local left = math.ceil(latest) - now
  if is_shared and left > 0 then call('PEXPIRE', lock, ms(left)) end
  call('PEXPIRE', holders, ms(math.max(0, left) + ${ze}))
end
`,kR=2**31-1,xf=`
local holders = KEYS[4]
${Of}
-- Removes expired tokens, because some callers never release and others never confirm.
local function remove_expired() call('ZREMRANGEBYSCORE', holders, ms(${ze} - now), ms(now - ${ze})) end

-- Sets the score to -now + 0.25, which is written as -(now - 1).75.
local function mark_lost(other) call('ZADD', holders, ms(1 - now) .. '${Tf(1-rr)}', other) end

-- Returns the ms until enough permits have expired for a token to join the holders, or nothing if it has room now.
local function time_until_room(other)
  local limit, weight = terms_of(other)
  local rank = limit - weight
  if rank < 0 then return math.huge end
  if rank > ${kR} then return nil end

  local expiry = tonumber(call('ZRANGE', holders, ms(rank), ms(rank), 'REV', 'WITHSCORES')[2] or 0)
  if expiry > now then return math.floor(expiry - now) end
end
`,Af=`${sl}
-- Skip the queue commands in the common case that there is no queue.
if not has_queue then
  first_waiter = function() end
  dequeue = first_waiter
end

-- Whether there is a waiter, and it wants several permits.
local function is_heavy(waiter)
  if not waiter then return false end
  local _, weight = terms_of(waiter.token)
  return weight > 1
end

-- Admits shared waiters from the front of the queue while their limits allow. It stops at 64, because each of them
-- admits more when it confirms. Returns true if no waiter is left ahead of this caller.
local has_admitted, blocked_waiter = false, nil
local function admit_waiters()
  for _ = 1, ${Os} do
    local waiter = first_waiter()
    if not waiter or waiter.token == token then return true end

    -- A waiter that is already a holder or a tombstone only loses its entry.
    local is_new = not call('ZSCORE', holders, waiter.token)
    if is_new and time_until_room(waiter.token) then
      blocked_waiter = waiter
      return
    end

    dequeue(waiter.entry, waiter.id)
    if is_new then
      hold_permits(waiter.token, ms(now + waiter.left) .. '${Tf(go)}')
      has_admitted = true
      wake(waiter)
    end
  end
end
`,vf="call('PTTL', KEYS[3]) ~= -2",_f=`
local token, ttl, record_ttl, address, entry_ttl, waited, fair = unpack(ARGV)
${U}${xf}
-- A caller that has no room and stays out of the queue needs nothing else.
local until_room = is_shared and not score and time_until_room(token)
if until_room and entry_ttl == '' then return reply('busy', until_room) end

local last_fence, items, mark = read_record(id)
local has_queue = waited ~= '' or ${vf}
${Af}
local function add_holder()
  score = now + ttl
  hold_permits(token, ms(score))
end

-- Grants the permits of a lock that is already shared. A duplicate request keeps its expiry.
local function grant_permit()
  local is_confirmed = score and score % 1 == 0
  if not is_confirmed then
    remove_expired()
    add_holder()
  end

  dequeue(entry, id)
  admit_waiters()
  set_expiry(read_latest())
  return reply('granted', score - now, shared_fence)
end

-- Any holders still listed lost the lock to a DEL or by force. Up to 1000 of them become tombstones, so that a delayed
-- duplicate cannot admit them again, and the rest are removed.
local function clear_holders()
  local lost = call('ZREVRANGEBYSCORE', holders, '+inf', '(' .. ms(now), 'LIMIT', '0', '${Le}')
  for _, other in ipairs(lost) do mark_lost(other) end
  if #lost == ${Le} then call('ZREMRANGEBYSCORE', holders, '(' .. ms(now), '+inf') end
  remove_expired()
end

-- Turns a free or reserved lock into a shared lock, with this caller as its first holder.
local function open_shared(fence)
  -- A set of only tombstones was pruned by the release that wrote the last one.
  if read_latest() > 0 then clear_holders() end

  -- The lock comes last, so that a stopped script cannot leave it without a holder, or its holders without a TTL.
  add_holder()
  call('PEXPIRE', holders, ms(ttl + ${ze}))
  call('SET', lock, ${Od}, 'PX', ttl)
  is_shared = true

  dequeue(entry, id)
  admit_waiters()
  if has_admitted then set_expiry(read_latest()) end
  return reply('granted', score - now, fence)
end

-- Confirm a lock that was handed over to this caller. It has its fencing token, unless the record was lost.
if held == '${"?"}' .. token then
  -- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
  call('PEXPIRE', lock, ttl)
  if mark == '${T}' then return open_shared(last_fence) end
  return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time)))
end

-- The caller was admitted from the queue, or this request is a duplicate.
if is_shared and is_active then return grant_permit() end

-- Any other token that is among the holders or in the record is spent.
if score or mark then
  dequeue(entry, id)
  return reply('spent')
end

-- A new caller may overtake, but not a waiter for several permits, which would starve while minHold keeps them.
local function may_overtake()
  return waited == '' and fair == '' and not is_heavy(first_waiter())
end

-- A free lock goes to the first waiter, unless this caller may overtake.
if not held and not may_overtake() then held = hand_over() end
if not held then return open_shared(record_grant(id, items, record_ttl, next_fence(last_fence, time))) end

-- Join the holders if there is room after the waiters ahead have their permits.
if is_shared then
  local is_next = admit_waiters()
  if has_admitted then until_room = time_until_room(token) end
  if is_next and not until_room then return grant_permit() end
  if has_admitted then set_expiry(read_latest()) end
end

local left = until_room or call('PTTL', lock)
${il}`,Cf=`
local token, ttl = ARGV[1], tonumber(ARGV[2])
${U}
local holders = KEYS[2]
${Of}
if not held then return reply('gone') end
if not is_active then return reply('busy') end
if not is_shared then return reply('forced') end

if ttl and score < now + ttl then
  -- The score comes last, because the holder relies on it, so the keys must outlast it even if the script is stopped.
  -- PEXPIRE also works if Redis is out of memory, and lets the ZADD through.
  set_expiry(math.max(read_latest(), now + ttl))
  hold_permits(token, ms(now + ttl))
end
return reply('held', ttl or math.floor(score - now))`,Si=`
local token, keep_for, record_ttl, address, forced, receipt_mode = unpack(ARGV)
local receipt = receipt_mode ~= '' and KEYS[5]
${Er}${U}${xf}
-- Only a waiter's turn needs the record.
local has_queue, last_fence, items = ${vf}
if has_queue then last_fence, items = read_record(id) end
${Af}
-- Returns 'holding', 'lost' (to a DEL or by force), 'ended' (released or expired) or 'unknown'.
local function token_state()
  if held == '${"?"}' .. token then return 'holding' end
  if is_active then return is_shared and 'holding' or 'lost' end
  if not score then return 'unknown' end
  return score % 1 == ${rr} and 'lost' or 'ended'
end

local state = token_state()
local holds = state == 'holding'
local was_first = has_queue and call('ZRANK', queue, entry) == 0
if holds then write_receipt() end
remove_expired()
dequeue(entry, id)

-- Keep the permits for the rest of minHold, or remove the further ones. After the tombstone, a retry of a stopped scrip\
t
-- would do neither.
local keeps = holds and is_shared and keep_for ~= '0'
local further = list_further_permits(token)
if keeps then
  hold_permits(token, ms(now + keep_for), '${"."}')
elseif score and score > 0 and #further > 0 then
  -- Even expired ones, which would return if the server's clock were set back.
  call('ZREM', holders, unpack(further))
end

-- Leave a tombstone, even for an unknown token, whose acquire request may still arrive.
if state == 'lost' or (holds and forced == '1') then
  mark_lost(token)
else
  call('ZADD', holders, ms(-now), token)
end

-- A token with a tombstone checks for other holders too, because its first release may have been stopped here.
local latest = read_latest()
local was_last = holds
if is_shared then was_last = score and latest <= now end

if was_last then
  -- Hand the lock over, or delete it if nobody is waiting.
  local successor = hand_over()
  if not successor then call('DEL', lock) end
  -- The set outlasts each holder of a shared lock by a tombstone's TTL. A stopped first grant may have left it none.
  if not (is_shared and is_active) then call('PEXPIRE', holders, '${ze}') end
else
  -- Pass the permits on. With minHold, or when the first waiter gives up, no release may follow, so wake the next waite\
r.
  if holds then admit_waiters() end
  if keep_for ~= '0' or was_first then
    wake(first_waiter())
  elseif is_heavy(blocked_waiter) then
    -- It now needs fewer permits to expire, so it may have room sooner than it was told.
    wake(blocked_waiter)
  end

  -- The keys keep their expiry if it is that of another holder.
  if has_admitted then
    set_expiry(read_latest())
  elseif keeps or not is_active or score > latest then
    set_expiry(latest)
  end
end

if holds or has_receipt() then return reply('freed') end
if state == 'ended' then return reply('gone', reach) end
if state == 'lost' and held then return reply('forced') end
return reply('unrecorded', reach)`,Ti=`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local found = redis.call('ZREVRANGEBYSCORE', KEYS[4], '+inf', ('(%.0f'):format(now), 'WITHSCORES', 'LIMIT', '0', '${Le}'\
)

local response, tokens, offset = {}, 0, 0
while true do
  for i = 1, #found, 2 do
    local member, left = found[i], found[i + 1] - now
    if left <= 0 then return response end

    local is_token = member:sub(1, 1) ~= '${"."}'
    -- '%s' would end the owner at a NUL.
    if is_token or offset == 0 then response[#response + 1] = ('=%.0f '):format(math.floor(left)) .. member end
    if is_token then tokens = tokens + 1 end
    if tokens == ${Le} then return response end
  end
  if #found < 2 * ${Le} then return response end

  -- By rank, because LIMIT would walk past all earlier pages again.
  offset = offset + ${Le}
  found = redis.call('ZRANGE', KEYS[4], ('%.0f'):format(offset), ('%.0f'):format(offset + ${Le-1}), 'REV', 'WITHSCORES')\

end`;var Co={acquire:nf,extend:yi,release:Et,force:sf,query:af,scan:Ke,join:of,"list-acquire":cf,"queue-acquire":bf,"queue-re\
lease":_o,"shared-acquire":_f,"shared-extend":Cf,"shared-release":Si,"shared-query":Ti},al={"flight-acquire":pf,"flight-\
query":yf,"flight-store":vr,"result-release":kn+Et,"result-queue-release":kn+_o},cl={...Co,"quorum-acquire":Ef,"quorum-e\
xtend":kf,"quorum-repair":Rf,"quorum-release":Ri,"quorum-query":Sf,...al},Kt=new Map(Object.entries(cl).map(([t,e])=>[e,
t]));var _r=1e3,RR=3e4,Lf=1e4,Oi=class{transport;background;shared=new Map;#e;#t=!1;constructor(e,n,r){this.transport=e,this.
background=n,this.#e=r}listen(e,n){let r=this.shared.get(e)??new ll(this,e);return this.transport.sharesProcess&&this.shared.
set(e,r),r.add(n),r}report(e,n){n&&!this.#t&&this.#n(e,n),this.#t=!!n}#n(e,n){let r=Ue(this.transport,n),o=G(this,e.keys.
name,"subscribe to notifications for lock",r);et({emit:this.#e,clock:this.background},e,{during:"acquire",error:o,since:e.
calledAt})}close(){for(let e of this.shared.values())e.close()}},ll=class{name;isSubscribed=!1;#e;#t=new Set;#n;#r=!1;#o=-1/0;#s;constructor(e,n){
this.#e=e,this.name=n}get heartbeat(){return this.isSubscribed&&this.#e.transport.wakeups?.interval||_r}add(e){this.#t.add(
e)}delete(e){let{transport:n,background:r}=this.#e;!this.#t.delete(e)||this.#t.size||(!n.sharesProcess||!(this.#n||this.#r)?
this.close():this.#s??=r.timer(RR,()=>this.close()))}subscribe(e){this.#i(),!this.#n&&this.#e.background.monotonic()>=this.#o&&
this.#c(e)}resubscribe(e){let{transport:n,background:r}=this.#e,o=r.monotonic();!this.isSubscribed||!n.sharesProcess||o<
this.#o||(this.#o=o+Lf,this.#a(!0),this.#c(e))}close(){this.#i(),this.#a(),this.#r=!1,this.#t.size||this.#e.shared.delete(
this.name)}#i(){this.#s?.cancel(),this.#s=void 0}#a(e){this.#n?.(e),this.#n=void 0,this.isSubscribed=!1}#c(e){let n=this.#e,
r=()=>{};this.#n=r;let o=s=>{for(let i of this.#t)i(s)};n.transport.wakeups?.listen(this.name,o,e.keys.lock).then(s=>{let i=De(
s);if(this.#n!==r)return i();this.#n=i,this.isSubscribed=!0,this.#r=!1,n.report(e),o("")},s=>{this.#n===r&&(this.#a(),this.#r&&
(this.#o=n.background.monotonic()+Lf),this.#r=!0,n.report(e,s))})}};var Lo=({caller:{keys:t,settings:e}})=>e.isShared?mt+t.lock:t.lock,xi=class{address;channel;#e;#t=new Map;#n=new Map;constructor(e,n){
this.#e=e,this.address=n}expect(e){this.#e.shared.has(this.address)&&this.#r(e)}#r(e){this.#t.size||(this.channel=this.#e.
listen(this.address,this.#s)),this.#t.set(e.id,e)}add(e){let n=this.#n.get(Lo(e))??this.#o(e);n.entries.add(e),this.#r(e),
this.channel.subscribe(e.caller),n.first===e&&(n.heartbeat?.cancel(),n.heartbeat=this.#e.background.timer(this.channel.heartbeat,
()=>{n.heartbeat=void 0,n.first.caller.wake()}))}#o(e){let n=new Set([e]),r={entries:n,first:e,rest:n.values()};return r.
rest.next(),this.#n.set(Lo(e),r),r}isFirst(e){return this.#n.get(Lo(e))?.first===e}firstExclusive(e){return this.#n.get(
e)?.first}remove(e){if(!this.#t.size||!this.#t.delete(e.id))return;this.#t.size||this.channel.delete(this.#s);let n=this.#n.
get(Lo(e));if(!n?.entries.delete(e)||n.first!==e)return;let r=n.rest.next().value;if(!r){n.heartbeat?.cancel(),this.#n.delete(
Lo(e));return}n.first=r,n.isBehindExpired=!e.wasNotified&&e.ahead>=nr,(e.wasGranted&&!e.wasNotified&&e.caller.settings.isShared||
!n.heartbeat||!this.channel.isSubscribed)&&r.caller.wake()}onReleased(e){if(this.#n.size!==0)for(let n of[this.#n.get(e),
this.#n.get(mt+e)])n?.isBehindExpired&&n.first.caller.wake()}wake(e){let n=this.#t.get(e);return n?.caller.wake(),n}#s=e=>{
let n=this.wake(e);if(n&&(n.wasNotified=!0),!e)for(let{first:r}of this.#n.values())r.caller.wake()}};var SR=1e3,TR=10,Ai=class{runner;#e;#t;#n;constructor(e,n){this.runner=e,this.#e=n}get arePermitted(){return this.#n===void 0||
this.runner.clock.monotonic()>=this.#n}bypassOrRethrow(e){if(!mr(e))throw e;this.#n=this.runner.clock.monotonic()+SR}localQueues(){
if(this.#t)return this.#t;let{clock:e,transport:n}=this.runner,r=new xi(this.#e,`holdfast:${btoa(String.fromCharCode(...e.
randomBytes(15)))}`);return n.sharesProcess&&(this.#t=r),r}async release(e,n,r){let{keys:o,token:s,settings:i}=e.claim,{
address:a=this.#t?.address??F(s),purpose:c}=e,{runner:l}=this,{recordTtl:u}=i,d=e.keepFor?.()??0,m={token:s,keepFor:d,recordTtl:u,
address:a,receiptMode:n?.mode};if(me(s).isShared){let g=Rn(sr(o),n),E=await l.script(r,"shared-release",g,{...m,forced:c===
"force"});return E.outcome==="freed"&&this.#t?.onReleased(o.lock),Sn(l.clock,E,n)}let f=this.#t?.firstExclusive(o.lock),
h=kt("queue-release",{...m,nextToken:f?.token,nextTtl:f?.caller.settings.ttl}),y=Rn(ft(o),n),p=await l.release(e,{name:"\
queue-release",keys:y,args:h,send:r});if(p.outcome==="freed"&&this.#t?.onReleased(o.lock),f&&p.outcome==="granted"){this.#r(
f,p,i.commandTimeout);for(let g=0;g<TR;g++)await void 0}return p.outcome==="unrecorded"&&!i.fence&&(p.outcome="gone"),Sn(
l.clock,p,n)}#r(e,n,r){this.runner.clock.monotonic()-n.mono<=r&&(e.grant=n),e.wasNotified=!0,e.caller.wake()}};var ul=5e3,OR=80,vi=15,xR=.7,AR=.25,vR=1.5,_R=1/4,CR=1e3,LR=1/12,_i=class{next=0;#e;#t=0;#n;#r=OR;#o=0;#s;constructor(e){
this.#e=e,this.#n=e.began;let{limit:n}=e.settings;this.#s=n<1/0?vi/n:vi}after(e,n){let{fair:r}=this.#e.settings;this.#a(
e,n);let o=Math.max(this.#s,Math.min(vi,this.#r/2)),s=e>0?xR*e:AR,i=r?s*this.#r:vi+o*e,a=(n-this.#n)/4,c=r&&e?ul:this.#e.
pause(),l=Math.max(i,a,this.#i(n)),u=Math.min(l,c,this.next+_r);return this.next=Math.max(0,Math.ceil(2*u)||0),u}#i(e){let{
calledAt:n,settings:r,spreadDelay:o}=this.#e,s=(this.#t+1)*this.#o,i=n+r.wait-e,a=Math.min(s,i);return Math.min(_R*a,Math.
max(CR,o()))}#a(e,n){let r=this.#t-e;if(this.#t=e,r<=0)return;let o=(n-this.#n)/r;this.#r=Math.max(this.#s,Math.min(o,vR*
this.#r)),this.#o=Math.min(o,this.#o+LR*o),this.#n=n}};var Po=class{caller;token;id;wasNotified=!1;wasGranted=!1;ahead=0;grant;needsMessageUntil=-1/0;schedule;constructor(e,n){
this.caller=e,this.token=n,this.id=F(n)}};var Pf=1e3,PR=1/4,NR=void 0,Ci=tr-mn+_r,Li=class{#e;#t;#n=!1;#r=!1;#o;#s;constructor(e,n){this.#e=e,this.#t=n}get tag(){
let{settings:e,keys:n,continuesLoop:r}=this.#e;return e.fair||r(n)?":":void 0}get longestPause(){return this.#r?_r:1/0}get#i(){
return!!this.#t.runner.transport.wakeups&&this.#e.settings.fair!==!1}get#a(){let{fair:e,isShared:n}=this.#e.settings;return e||
n}attempt(e){let{claim:n,triesSetFirst:r,send:o}=e;return!r||this.#a?this.#l(e):this.#t.runner.set(n,o).then(s=>s??this.#l(
e))}leave(){let e=this.#o;if(e)return this.#o=void 0,this.#s?.remove(e),this.#f(e)}get#c(){let{waits:e,settings:n}=this.#e;
return e?n.fair||this.#i||this.#n:!1}#l(e){return this.#c?this.#a?this.#d(e):this.#t.arePermitted?this.#d(e).catch(n=>(this.#t.
bypassOrRethrow(n),this.#u(e))):this.#u(e):this.#u(e)}async#u({claim:e,wantsTimeLeft:n,send:r}){let{settings:o,began:s}=this.#e,
i=this.#a?await this.#h(new Po(this.#e,e.token),NR,r):await this.#t.runner.acquire(e,{fence:o.fence,wantsTimeLeft:n},r),
a=o.isShared||i.outcome==="relayed"&&!this.#e.yieldsToLoop(),c=o.isShared?Pf:Math.min(Pf,PR*o.wait);if(a&&!o.acceptsStarvation&&
(this.#n=i.mono-s>=c),i.outcome==="spent")return{outcome:"spent"};if(i.outcome==="granted")return this.#b(i,this.#o&&this.#f(
this.#o));let{left:l,owner:u}=i,d=!a&&!this.#c;return{outcome:"busy",left:l,owner:u,neverExpires:n&&l<0,isPlainPoll:d}}async#d({
claim:e,send:n}){let r=this.#m(e.token);if(r.grant)return this.#g(r,r.grant);let o=this.#s?mn:Math.min(mn+(r.schedule?.next??
0),tr),s=await this.#h(r,o,n);return s.outcome==="granted"?this.#g(r,s):s.outcome==="spent"?{outcome:"spent"}:this.#p(r,
s)}#m(e){return this.#o?.token===e?this.#o:(this.leave(),this.#s=this.#i?this.#t.localQueues():void 0,this.#o=new Po(this.#e,
e),this.#s?.expect(this.#o),this.#o)}#f(e){return this.#s?.address??e.id}#h(e,n,r){let{runner:o}=this.#t,{keys:s,settings:i,
began:a}=this.#e,{isShared:c}=i,l=c?"shared-acquire":"queue-acquire",u=c?sr(s):ft(s),d=()=>({token:e.token,ttl:i.ttl,recordTtl:i.
recordTtl,address:this.#f(e),entryTtl:n,waited:this.#r?Math.round(o.clock.monotonic()-a):void 0,fair:i.fair});return o.script(
r,l,u,d)}#p(e,n){let{clock:r}=this.#t.runner,{value:o}=n;o&&this.#s?.wake(F(dt(o))),this.#r=!0,e.ahead=n.waiters??0,this.#s?.
add(e);let s=this.#w(e,n,r.monotonic());return{outcome:"busy",owner:o?j(o):n.owner,left:-1,pause:s,neverExpires:n.left<0}}#w(e,{
outcome:n,left:r},o){let s=this.#s,i=e.ahead===0,a=i||!s||s.isFirst(e),l=(i||a&&n==="handed")&&r>=0?r+1:1/0,u=s?.channel.
isSubscribed&&n!=="watch";if(e.needsMessageUntil=u?o+l-1:-1/0,e.schedule??=new _i(this.#e),a&&!u){let m=Math.min(e.schedule.
after(e.ahead,o),this.#y(o));return Math.min(m,Math.max(l,this.#e.spreadDelay()))}let d=Math.max(ul,s.channel.heartbeat);
return Math.min(d,l)}#y(e){let{settings:n,calledAt:r,spreadDelay:o}=this.#e;if(n.fair)return Ci;if(o()===0)return 1/0;if(n.
limit===1||n.weight>1)return Ci;let s=r+n.wait-e;return Math.max(Ci,s-Ci)}#g(e,n){let r=this.#b(n,void 0);return e.wasGranted=
!0,!e.wasNotified&&n.mono<e.needsMessageUntil&&this.#s?.channel.resubscribe(this.#e),r}#b({outcome:e,left:n,fence:r,mono:o,
wall:s},i){let a=this.#e.settings.fence;if(a&&!r)throw V([e]);let c=this.#r;return{outcome:"granted",left:n,fence:a?r:void 0,
mono:o,wall:s,wasQueued:c,address:i}}};var IR={replies:{...nt.query,counted:nt.query.outcomes}},DR={replies:{outcomes:["held","free"],texts:{held:"value"}}},Pi=class{transport;runner;channels;oneByOneUntil=-1/0;#e;constructor(e,n,r,o){
this.transport=e,this.runner=new Gt(e,n,Co),this.channels=new Oi(e,r,o),this.#e=new Ai(this.runner,this.channels)}get tag(){
return this.transport.wakeups&&this.#e.arePermitted?":":""}begin(e){return e.settings.steal?{attempt:n=>this.#o(n)}:new Li(
e,this.#e)}async extend({claim:e,ttl:n,fence:r,onLate:o},s){let{keys:i,token:a}=e;if(me(a).isShared)return this.runner.script(
s,"shared-extend",[i.lock,mt+i.lock],{token:a,ttl:n},{onLate:o});let c=(...u)=>this.runner.script(s,"extend",[i.lock,...u],
{token:a,ttl:n},{onLate:o});if(r)return c(i.record);let l=await c();return l.outcome==="held"?l:c(i.record).catch(()=>l)}join({
keys:e,token:n,settings:r},o,s){let{ttl:i,recordTtl:a}=r;return this.runner.script(s,"join",[e.lock,e.record],{token:n,ttl:i,
recordTtl:a,fence:o})}release(e,n){let{claim:r,address:o,wasQueued:s}=e,i=()=>vo(this,e.receipt,l=>this.#e.release(e,l,n)),
a=()=>vo(this,e.receipt,l=>this.#t(e,l,n));return me(r.token).isShared?i():!(Xn(r.token)||o||s||r.settings.fair)||!this.#e.
arePermitted?a():i().catch(l=>(Hs(l)||this.#e.bypassOrRethrow(l),a()))}async#t(e,n,r){let{keys:o,token:s,settings:i}=e.claim,
a=e.keepFor?.()??0,c=i.fence?i.recordTtl:void 0,l=kt("release",{token:s,keepFor:a,recordTtl:c,receiptMode:n?.mode});if(!n&&
this.transport.redisErrors!==!1&&!MR(e)){let{outcome:f}=await this.runner.run(r,"release",[o.lock],l);if(f==="freed"||e.
purpose==="cleanup")return f}let d=Rn([o.lock,o.record],n),m=await this.runner.release(e,{name:"release",keys:d,args:l,send:r});
return Sn(this.runner.clock,m,n)}async query({keys:e},n){let r=await this.#n(e,n);if(!Nf(r))return If(r);let o=await this.#n(
e,n);return!Nf(o)||o.fence===r.fence?If(o):{...o,holders:[["",o.left]]}}async#n(e,n){let r=()=>this.runner.script(n,"que\
ry",[e.lock,e.record],{wantsValue:!1}),o=()=>this.runner.script(n,"query",ft(e),{wantsValue:!1},IR).catch(a=>(this.#e.bypassOrRethrow(
a),r())),s=await(this.#e.arePermitted?o():r());if(s.outcome!=="shared")return s;let i=await this.runner.list(n,"shared-q\
uery",sr(e),{});return{...s,holders:i.map($R)}}async force(e,n,r){return(await this.#r(e,n,r))?.outcome??"free"}async#r({
keys:e,token:n,settings:r},o,s){let{lock:i,record:a}=e,c=await this.runner.script(o,"query",[i,a],{wantsValue:!0},DR);if(c.
outcome==="free"||s&&c.value!==n&&!await s(o))return;let{ttl:l,recordTtl:u}=r;return this.runner.script(o,"force",[i,a],
{token:n,ttl:l,recordTtl:u,expected:c.value})}async#o({claim:e,send:n}){let r=await this.#r(e,n);(!r||r.outcome==="gone")&&
(r=await this.runner.acquire(e,{fence:!0,wantsTimeLeft:!1},n));let{outcome:o,left:s,fence:i,owner:a,mono:c,wall:l}=r;return o===
"spent"?{outcome:o}:o!=="granted"?{outcome:"busy",left:-1,owner:a,pause:0}:{outcome:o,left:s,fence:e.settings.fence?i:void 0,
mono:c,wall:l,wasQueued:!0}}scan(e,n){return this.runner.scan(e,n)}close(){this.channels.close()}};function MR({claim:t,
purpose:e,sendWithResult:n}){return n?!0:e==="cleanup"&&t.settings.fence}function $R(t){let[,e,n]=/^(\d+) (.+)$/s.exec(t)??
[];if(!n)throw V(t);return[n,Number(e)]}function Nf({holders:t}){return t?.length===0}function If(t){return t.holders?{...t,
holders:t.holders.filter(([e])=>!Xe(e))}:t}var Hf=["skipIfHeld","ifAvailable"],dl={heldBy:"callback",extraOptions:Hf},Df={heldBy:"lease"},Mf={heldBy:"lease",expires:!0};
function FR(t,e){let n=Tr({},e,["prefix","clock","onEvent"]),{clock:r=Qn,onEvent:o}=n,s=em(r);$f(t)&&yc(t);let i={tokens:new bs(
r),clock:r,background:s,emit:o?De(o):l=>cm(l,r),hasOnEvent:o!==void 0,waits:new bn,holds:new bn,commitments:new bn,cleanUps:new bn,
closeListeners:new Set,closing:void 0,isClosed:!1},a=$f(t)?t.open(i):new Pi(ps(t),r,s,i.emit),c=new ii(r,a);return Wf(Object.
assign(i,{store:a,localHolders:c}),n)}function $f(t){return!!Object(t).majority}function Ff(t,e,n){if(typeof e=="functio\
n"||typeof n=="function")throw new w(`${t}() does not take a callback. Use request(name, options, callback), which also \
releases the lock.`);Ns(t,e,Hf,`${t==="acquire"?"Use tryAcquire(), which":"Remove it, because tryAcquire() always"} reso\
lves to null if the lock is held.`)}function qR(t){if(I("wait",t?.wait??0,0,1/0)!==0)throw new w('tryAcquire() makes a s\
ingle attempt. Remove "wait", or use acquire() to wait.')}async function HR(t,e,n,r){let o=await Uf(t,e,n);return o?await Js(
o,r):n.skipIfHeld?void 0:r(null)}async function qf(t,e,n){let r=await Uf(t,e,n);return r?(Am(r),gn(r)):null}function Uf(t,e,n){
if(Array.isArray(e))return new Ei(t,e,n).run();let r=new Ie(t,e,n);return tt(r).then(o=>{if(o?.outcome==="granted")return Ge.
granted(t,r,o)})}function Wf(t,e){let{prefix:n="lock:"}=e,{store:r}=t,o=Ds(e,dl),s=Ds(e,Df);function i(h,y){if(t.isClosed)
throw ye();let p=y.heldBy==="callback"?o:s;return h!==void 0&&(p=Ds(Tr(e,h,y.extraOptions),y)),r.check?.(p),p}function a(h){
return i(h,h?.ttl===void 0?Df:Mf)}function c(){if(t.isClosed)throw ye();return s}let l=h=>Cc(n,h),u=h=>Lc(n,h);function d(h,{
isShared:y},p){if(!Array.isArray(h))return l(h);if(y&&h.length>1)throw new w('A multi-key lock does not support "limit" \
or mode: "shared". To take several permits of one name, use "weight".');let g=Lc(n,[...new Set(h)],p),[E]=g;if(!E)throw new w(
"The array of lock names is empty. Pass at least one name.");if(g.length===1)return E;if(!r.join)throw new w("A quorum d\
oes not support multi-key locks. Use a single server.");return g}async function m(h,y,p,g){if(typeof p!="function"&&R("c\
allback",p,"a function"),g!==void 0)throw new w("Options go before the callback: request(name, options, callback).");let E=i(
y,dl);E.ifAvailable&&!E.skipIfHeld&&Ld(p,'To skip the work instead, use "skipIfHeld".');let C=d(h,E);return await ne(E.waitUntil,
HR(t,C,E,p))}let f={[Fc]:()=>({context:t,settingsFor:i,keysFor:l}),request(h,y,p){return typeof y=="function"?m(h,void 0,
y,p):m(h,y,p)},async acquire(h,y,p){Ff("acquire",y,p);let g=a(y);return await ne(g.waitUntil,qf(t,d(h,g),g))},async tryAcquire(h,y,p){
Ff("tryAcquire",y,p),qR(y);let g={...a(y),ifAvailable:!0};return await ne(g.waitUntil,qf(t,d(h,g),g))},query:(async h=>{
let y=c();return Array.isArray(h)?Vc(r,u(h),p=>ci(t,y,p)):ci(t,y,l(h))}),async*list(...h){yield*Ym(t,c(),n,Qm(h))},restore(h,y){
let p=Object(h),g=i(Dm(p,y,e),Mf),E=[d(p.names??p.name,g,1/0)].flat(),O=$m(p,E.map(be=>({keys:be,settings:g})));for(let{
claim:be}of O)Mm(be.token,y?.owner);let C=O.length>1?ui(t):t,L=O.map(be=>new bt(C,g,be));return gn(new Ge(t,L))},async forceRelease(h,...y){
let p=Gm(h,y),g=c(),E=Array.isArray(h)?u([...new Set(h)]):[l(h)];return(await Vc(r,E,C=>jm(t,g,C,p))).includes(!0)},wrap(h,y){
typeof h!="function"&&He("The first argument of wrap()",h,"a function");let{name:p,...g}=y??{};Oo(y);let E=i(g,dl);return typeof p!=
"function"&&d(p,E),Xm(h,async function(...O){let C=typeof p=="function"?p(...O):p;return m(C,g,L=>{if(L)return Reflect.apply(
h,this,O)})})},withOptions:h=>Wf(t,Tr(e,h)),async close(h){let y=qm(h);if(t.closing)return t.closing;let p=pe();return t.
closing=p.promise,p.resolve(Hm(t,y,s.commandTimeout)),t.closing},...Ks(()=>f.close())};return f}function x(t,e){return new b(t,{hint:e,definitive:!0})}function ae(t,e){return new b(t,{hint:e,kind:"permanent"})}var Cr={
pattern:/spend(ing)? (cap|limit)/i,hint:"Raise the spending cap of this account"},Lr="Use a shorter lock name or a small\
er result";function jf(t){let{call:e,isOpen:n,createScript:r}=Object(t);return typeof e=="function"?'For an ioredis client, use ior\
edis() from "holdfast/ioredis".':typeof n=="boolean"?'For a node-redis client, use nodeRedis() from "holdfast/node-redis\
".':typeof r=="function"?'For an @upstash/redis client, use upstash() from "holdfast/upstash".':'Create the client first\
, and pass it instead of its URL or options. If it is a mock, use memory() from "holdfast/memory".'}var Bf='the client h\
as a keyPrefix. Use a client without one and pass "prefix" to createLocks. Every key then contains that prefix, but not \
always at its start.';function No(){return x("the client is not connected","Call connect(), or create a new client if th\
is one was closed")}function Gf(){return x("the cluster is not connected yet","Await connect() or wait for the ready eve\
nt")}function ml(t){let{message:e}=Object(t);return/the client is closed/i.test(e)?No():/in subscriber mode|SUBSCRIBE .* allowed in this context/.
test(e)?x("the client is in subscriber mode","Use a separate client for pub/sub"):t}function Kf(t){let{message:e}=Object(
t);return/^(MOVED|ASK) /.test(e)?new b(`too many redirections: ${e}`,{hint:"Try again later"}):t}function Vf(t,e){return globalThis[t]??process.getBuiltinModule(e)[t]}var Qf={value:()=>"?"};function Yf(t){return{...t,eval:(e,n,r,o)=>t.eval(e,n,UR(e,r)?WR(r):r,o)}}function UR(t,e){return(t===
vr||t.startsWith(kn))&&!hi(e.at(-1)??"")}function WR(t){let e=Vf("Buffer","node:buffer").from(t.at(-1)??"");return Object.
defineProperties(e,{toString:Qf,toJSON:Qf}),[...t.slice(0,-1),e]}function rt(t){return t.options??{}}function Rt(t){return"nodes"in t}function Xf(t){return Rt(t)?t.nodes("master"):[t]}function zf(t){
return Rt(t)?!1:rt(t).autoResendUnfulfilledCommands!==!1}var Me=5e3;function K(t,e=Me){let n,r=new Promise((o,s)=>{let i=()=>s(new Error(`no response within ${e} ms`));n=Vt(setTimeout(
()=>{n=Vt(setTimeout(i))},e))});return Promise.race([t,r]).finally(()=>clearTimeout(n))}async function Io(t,e){let n=new AbortController,
r=setTimeout(()=>n.abort(),Math.min(t,2**31-1));try{return await e(n.signal)}catch(o){throw n.signal.aborted?fl(t):o}finally{
clearTimeout(r)}}function fl(t){return new b(`no response within ${t} ms`,{kind:"unanswered"})}function Vt(t){return t.unref?.(),
t}var jR=["WebSocketPair","EdgeRuntime","document"];function Ni(){return!jR.some(t=>t in globalThis)}function Qt(){return BR().
catch(()=>new Promise(t=>setTimeout(t)))}function BR(){return new Promise(t=>{let{port1:e,port2:n}=new MessageChannel;e.
addEventListener("message",()=>{e.close(),n.close(),t()}),e.start(),n.postMessage(void 0)})}function Ii(t){let e=0,n,r=()=>{e=0,n?.uncork(),n=void 0};return()=>{e++,e===1&&Promise.resolve().then(r),e===2&&(n=t.stream,
n?.cork())}}var GR={lazyConnect:!0,retryStrategy:null,reconnectOnError:null,autoResubscribe:!1,enableOfflineQueue:!0,enableReadyCheck:!1,
enableAutoPipelining:!1,commandTimeout:void 0,socketTimeout:void 0,readOnly:!1,keyPrefix:"",himportFieldsets:void 0,disableClientInfo:!0,
maintNotifications:"disabled",failoverDetector:!1},KR={connectTimeout:1e3,sentinelCommandTimeout:1e3,sentinelRetryStrategy:null},
VR=2500;function hl(t,{onMessage:e,onEnded:n},r){let o=t.duplicate({...GR,...r}),s=()=>o.stream?.unref?.();o.on("connect",
s),o.on("error",n),o.on("end",()=>n(new Error("the connection was closed"))),e&&o.on("message",e);function i(){o.status!==
"end"&&o.disconnect()}let a=o.connect();return setTimeout(s),{connection:()=>o,opened:a,close:i}}function QR(t,e){let n=t.
connector?.sentinelIterator?.sentinels??t.options?.sentinels,r=!1,o=!1,s;function i(u){s??=u,r&&e.onEnded(u)}let a=hl(t,
{...e,onEnded:i},{...KR,sentinels:n});async function c(){try{if(await K(a.opened,VR),s)throw s;r=!0}catch(u){a.close();let d=!o&&
YR(t);if(!d)throw s??u;a=hl(t,e,d),await a.opened}}function l(){o=!0,a.close()}return{connection:()=>a.connection(),opened:c(),
close:l}}function YR({status:t,stream:e,options:n}){return t!=="ready"?void 0:{sentinels:null,host:e._host??e.remoteAddress,
port:e.remotePort,tls:e.encrypted?n?.tls:void 0}}function Jf(t,e){let n=t;return n.options?.sentinels?QR(n,e):hl(n,e)}function Zf(t,e){
let n=t[Math.floor(Math.random()*t.length)];if(!n)throw new Error("the cluster client has not discovered any nodes yet");
let{connection:r,opened:o,close:s}=Jf(n,e);return{opened:o,subscribe:i=>r().subscribe(i),unsubscribe:i=>r().unsubscribe(
i),close:s}}function eh(t,e){let{connection:n,opened:r,close:o}=Jf(t,{onEnded:e}),s;function i(a){return s??=Ii(n()),s(),
n().call(...a)}return{opened:r,send:i,close:o}}var XR=/^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_(CLIENT_INTERACTION_TIMEOUT|SERVER_SHUTDOWN))$/,
zR=[/^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,/^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
/^Received connection error `(Connection reset|Broken pipe|unexpected end of file|.*Fatal(Send|Receive)Error)/i,/^(D1_ERROR: )?(D1 DB reset because|Internal error .*D1 DB storage caused object to be reset|Cannot resolve D1 DB)/,
/^(D1_ERROR: )?Replica disconnected from primary/,/^(Connection reset by peer|Broken pipe) \(os error/],JR=/^(Network connection lost|fetch failed)/,
ZR=[91,134,189,10107,11600,11602,13435,13436];function oe(t,e=3){let{name:n,code:r,errno:o,message:s,sourceError:i,cause:a=i}=Object(
t);return[r,o].some(c=>typeof c=="string"&&XR.test(c))?!0:n==="MongoServerError"||n==="MongoWriteConcernError"?ZR.includes(
r):s==="client_idle_timeout"?!0:typeof s!="string"||/time(d )?out/i.test(s)?!1:n==="TypeError"?!ar(t):zR.some(c=>c.test(
s))?!0:a?e>0&&oe(a,e-1):JR.test(s)}var Pr=class{#e;#t=new Map;begin(e){let n=this.#n(e)??this.#r(e);return n.count++,n}end(e){e.isOvertaken||(e.count--,e.count===
0&&this.#o(e))}onRelease(e){let n=this.#n(e);n&&(n.isOvertaken=!0,this.#o(n))}#n(e){return this.#e?.token===e?this.#e:this.#t.
size>0?this.#t.get(e):void 0}#r(e){let n={token:e,count:0,isOvertaken:!1};return this.#e?this.#t.set(e,n):this.#e=n,n}#o(e){
this.#e===e?this.#e=void 0:this.#t.delete(e.token)}},eS=[Et,_o,Si,Ri,vr];function th(t){return eS.includes(t)||t.startsWith(
kn)}function St(){return new b("the request was not sent because its lock was released",{kind:"overtaken",definitive:!0,
retryAfter:1})}function yl(t,e){return!e?.isOvertaken||!oe(t)?t:new b("the request was not resent because its lock was r\
eleased",{kind:"overtaken"})}function nh(t){if(!Array.isArray(t))return!1;let[e,n]=t;return Number(n)>=0&&(e==="gone"||e==="unrecorded")}var oh=Symbol.for("holdfast.refusedSelect"),sh=Symbol.for("holdfast.deniedSelect"),ih="Check the database number and tha\
t this user has +select, and then reconnect the client",El=Symbol.for("holdfast.timedOutSelect");function ah(t){let e=Object.
getPrototypeOf(t);if(!e?.select||Object.hasOwn(t,"select")||Rt(t))return;let n=t.prevCondition??t.condition;function r(...o){
let s=this.status==="connect",i=o[0]===n?.select&&o[0]!==this.condition?.select;s||(n=this.condition);let a=e.select.apply(
this,o);return o.length>1?a:s||i?ch(this,a,o[0]):a}Reflect.defineProperty(t,"select",{value:r,configurable:!0,writable:!0})}
function ch(t,e,n){let{stream:r}=t,o=e.catch(s=>{if(/^(BUSY|LOADING)/.test(s.message))tS(t,s);else if(/^Command timed out/.
test(s.message))nS(t,r,n);else throw s.name==="ReplyError"&&(t.stream[sh]=s.message),s;throw o.catch(()=>{}),s});return o}
function tS(t,e){t.stream[oh]=e.message,t.disconnect(!0)}function nS(t,e,n){e[El]=Symbol(),t.stream===e&&e.writable?bl(t):
n!==(rt(t).db??0)&&rS(t)}function rS(t){t.status==="ready"&&t.stream.writable?bl(t):t.once("ready",()=>bl(t))}function bl(t){
t.stream[El]=Symbol();let e=t.condition?.select,n=Object.getPrototypeOf(t).select.call(t,e);ch(t,n,e).catch(()=>{})}function gl(t){
let e=t?.[El];return typeof e=="symbol"?e:void 0}function kl(t){let e=t.stream?.[oh];return typeof e=="string"?e:void 0}
function lh(t){let e=t.stream?.[sh];return typeof e=="string"?`the client could not select its database: ${e}`:void 0}function Rl(t,e){
let{kind:n}=e,r=n==="request"&&t.status==="ready"&&lh(t);return r?Promise.reject(x(r,ih)):dh(t)?wl(t,e):oS(t)?n!=="relea\
se"?wl(t,e):rh(t,e).then(o=>nh(o)?wl(t,e):o):rh(t,e)}function rh(t,e){let n=t.call(...e.words);return t.condition?.select||
rt(t).db?uh(t,n,()=>Sl(t,e)):n}async function uh(t,e,n){let{stream:r}=t,o=gl(r),s=await e;if(kl(t))throw new Error("Redi\
s was too busy to select the client's database");let i=lh(t);if(i)throw ae(i,ih);return[gl(r),gl(t.stream)].some(c=>c&&c!==
o)?n():s}function Sl(t,e){if(e.requests?.isOvertaken)return Promise.reject(St());let n=t.call(...e.words);return uh(t,n,
()=>Sl(t,e))}function dh({condition:t,prevCondition:e}){return typeof e?.select=="number"&&e.select!==t?.select}function oS(t){
return t.options?.enableAutoPipelining?dh({prevCondition:t.prevCondition,condition:{select:rt(t).db}}):!1}async function wl(t,e){
return await t.call("eval","return 1","0"),Sl(t,e)}function Nr({sendCommand:t,sendScript:e},n=new Pr){return{async set(r,o,{px:s},i){let a=["SET",r,o,"NX","PX",`${s}`],c=n.
begin(o);try{return await t({kind:"request",key:r,timeout:i,requests:c,words:a})}finally{n.end(c)}},async eval(r,o,s,i){
let a=s[0]??"",c=th(r)?"release":"request",l;c==="release"?n.onRelease(a):l=n.begin(a);try{return await e({kind:c,key:o[0],
timeout:i,requests:l,script:r,source:r,keys:o,args:s})}finally{l&&n.end(l)}}}}function Tt(t,e){let{kind:n,key:r,timeout:o,
requests:s,source:i,keys:a,args:c}=t,l=[e?"EVALSHA":"EVAL",e??i,`${a.length}`,...a,...c];return{kind:n,key:r,timeout:o,requests:s,
words:l}}var Di=new Map,Mi=t=>Di.get(t);function $i(t){Di.has(t)||(Di.set(t,void 0),sS(t).then(e=>Di.set(t,e),()=>{}))}async function sS(t){
let e=await crypto.subtle.digest("SHA-1",new TextEncoder().encode(t));return Array.from(new Uint8Array(e),n=>n.toString(
16).padStart(2,"0")).join("")}function Fi(t){return/^(ERR )?NOSCRIPT/.test(Object(t).message)}var mh=new WeakMap;function Tl(t,e){return Ol(Do(t,e))}function Ol(t){return{...Nr(t),getMany:(e,n)=>Promise.all(e.map(r=>t.
sendCommand({kind:"read",key:r,timeout:n,words:["GET",r]})))}}function Do(t,e){let n=mh.get(t)??new Set;mh.set(t,n);function r(o){
n.has(o)&&$i(o),n.add(o)}return{async sendCommand(o){try{return await e(o)}catch(s){throw yl(ml(s),o.requests)}},async sendScript(o){
let{source:s,requests:i}=o;try{let a=n.has(s)&&Mi(s);try{if(a)return await e(Tt(o,a))}catch(c){if(!Fi(c))throw c;n.delete(
s)}if(i?.isOvertaken)throw St();return r(s),await e(Tt(o))}catch(a){throw yl(ml(a),i)}}}}function fh(t){return t.length?
t:[Tl({},()=>Promise.reject(Gf()))]}var iS=1e3,hh=new WeakMap,Hi=class t{#e;#t=new Set;#n;#r;#o;#s;#i=0;static of(e,n){let r=hh.get(e)??new t(n);return hh.set(
e,r),r}constructor(e){this.#e=e}transport(e){let n=Do(this,r=>this.#c(e,r));return Ol({sendCommand:n.sendCommand,sendScript:r=>this.#a(
r)?(this.#i++,e(Tt(r))):n.sendScript(r)})}explainTimeoutsOf(e){Object.defineProperty(e,"advice",{configurable:!0,get:()=>this.#o&&
this.#e.isConnecting()?aS(this.#o):void 0,set(n){Object.defineProperty(this,"advice",{value:n,configurable:!0,enumerable:!0,
writable:!0})}})}#a({kind:e}){return this.#e.isConnecting()&&e==="release"&&this.#i<iS}#c(e,n){if(!this.#e.isConnecting())
return this.#i=0,this.#s?this.#u(e(n)):e(n);let{requests:r,timeout:o=Me}=n,s=Math.min(o,this.#e.commandTimeout||1/0);return new Promise(
(i,a)=>{let l=Vt(setTimeout(()=>this.#f(u).reject(this.#l()),s)),u={requests:r,send:()=>e(n),resolve:i,reject:a,timer:l};
this.#t.add(u),this.#n?this.#d():this.#h()})}#l(){return this.#o?qi(this.#o):this.#s?qi(this.#s,Re(this.#s).hint):qi(void 0)}#u(e){
return e.then(()=>{this.#s=void 0},n=>{A(n).includes("READONLY")&&(this.#s=n)}),e}#d(){this.#r??=this.#e.watch(this.#h,this.#y)}#m(){
this.#r?.(),this.#r=void 0}#f(e){return this.#t.delete(e),clearTimeout(e.timer),e}#h=()=>{this.#m(),this.#n=void 0;for(let e of this.#t){
if(e.requests?.isOvertaken){this.#f(e).reject(St());continue}let n=this.#p(e);if(this.#u(n).then(e.resolve,e.reject),this.#e.
isConnecting()){this.#w(e,n);return}}this.#o=void 0};async#p(e){return this.#f(e),e.send()}async#w(e,n){this.#n=e,this.#d();
let r=()=>this.#n===e;await n.catch(o=>{r()&&this.#y(o)}),r()&&this.#h()}#y=e=>{this.#o=e??this.#o,this.#e.failsWholeQueue?.(
e)&&this.#g(qi(e));let{kind:n,retryable:r,text:o,hint:s}=Re(e);if(r&&n!=="configuration")return;let i=r?e:ae(o,s);this.#n?.
reject(i),this.#g(i),this.#m()};#g(e){for(let n of this.#t)this.#f(n).reject(e)}};function aS(t){return`The client is no\
t connected: ${Jn(A(t))}. ${dr}`}function qi(t,e=dr){let n=`the client is not connected${t?`: ${A(t)}`:""}`;return new b(
n,{definitive:!0,retryAfter:1,hint:e})}var ph=500,yh=["PUBLISH","holdfast:replicas",""],gh="a proxy sends WAIT over a different connection than the write, so i\
t confirms nothing",Ui='Connect directly to a single primary or through Sentinel, or remove "replicas"',wh='Check that a\
ll replicas are connected and keeping up, including the old primary after a failover. Keep "replicas" at your number of \
replicas, because a lower one can admit a second holder';function xl(t){return Array.isArray(t)?Object.fromEntries(t.flatMap(
(e,n)=>n%2?[]:[[e,t[n+1]]])):Object(t)}async function bh(t){try{let[e,n]=await Promise.all([t(["HELLO"]),t(["HELLO"])]),
{id:r,mode:o,role:s}=xl(e);if(o!=="standalone")throw x(`"replicas" does not support a server in ${o} mode`,Ui);if(r===void 0||
r!==xl(n).id)throw x(gh,Ui);if(s!=="master")throw new Error("READONLY this server is a replica");return await Promise.all(
[t(yh),t(["WAIT","0","1"])]),r}catch(e){let{message:n}=Object(e);throw/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.
test(n)?x(`"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${n}`,`Grant this user +wait +publish &ho\
ldfast:*. ${Ui}`):e}}async function Wi(t,e,n){let r=[t(yh),t(["WAIT",`${n}`,`${ph}`]),t(["HELLO"])],[,o,s]=await Promise.
all(r).catch(i=>Promise.reject(ji(i)));if(xl(s).id!==e)throw ae(gh,Ui);return Number(o)}function ji(t){return new b("the\
 replicas could not confirm the request",{cause:t,hint:wh})}function Eh(t,e,n=wh){let r=`only ${t} of ${e} required repl\
icas confirmed the request within ${ph} ms`;return new b(r,{hint:n})}var Al="holdfast.replicas",cS=`A replica is not connected, or was counted twice when it reconnected. Restore it, or if i\
t is gone for good or all your replicas are online, run DEL ${Al} on the current primary`,lS="A replica is loading its d\
ata, lagging or unreachable, or is listed twice because it reconnected. Run holdfast doctor",kh='set "replicas" to your \
number of replicas',uS=`local info = redis.call('INFO', 'replication')
local _, listed = info:gsub('state=online', '')
-- A replica whose machine has rebooted is listed twice, until its silent connection ends, so do not store that one.
-- It is still required while it is listed, because it may be another replica behind the same proxy.
local online = listed
for replica, lag, rest in info:gmatch('(ip=%S-,state=online)%S-lag=(%d+)()') do
  if tonumber(lag) > 1 and info:find(replica, rest, true) then online = online - 1 end
end
local id, connected = info:match('master_replid:(%w+)'), info:match('connected_slaves:(%d+)')
if not (id and connected) then return redis.error_reply('ERR INFO does not list them') end
local most, lastRun, lastId = (redis.call('GET', KEYS[1]) or ''):match('^(%d+) (%w+) (%w+)$')
most = tonumber(most or 0)
if id == lastId and online <= most then return { math.max(most, listed), id, connected } end
local run = redis.call('INFO', 'server'):match('run_id:(%w+)')
if id ~= lastId then
  local hasPreviousId = not info:find('second_repl_offset:-1', 1, true)
  -- Redis 6.2 lacks this field, but there only a former replica has a previous ID.
  local received = redis.call('INFO', 'stats'):match('total_net_repl_input_bytes:(%d+)')
  local wasReplica = received ~= '0' and (received or hasPreviousId)
  if wasReplica and (run ~= lastRun or hasPreviousId) then most = 0 end
end
most = math.max(most, online)
-- A full server allows SET only after another write.
redis.call('DEL', KEYS[1])
redis.call('SET', KEYS[1], most .. ' ' .. run .. ' ' .. id)
return { math.max(most, listed), id, connected }`;var dS=/NOPERM|ACL failure|user executing the script/i,mS=/unknown .*command|not allowed from script|INFO does not list/i;
async function fS(t){let e=await t(["EVAL",uS,"1",Al]).catch(i=>{let{message:a}=Object(i),c=`could not count the replica\
s: ${a}`;throw dS.test(a)?ae(c,`Grant this user +info ~${Al}, or ${kh}`):mS.test(a)?ae(c,`This server cannot support "al\
l", so ${kh}`):ji(i)}),[n,r,o]=e,s=Number(n);return{requiredForAll:s,replicationId:`${r}`,hint:Number(o)<s?cS:lS}}async function Rh(t,e,n){
let r=u=>Promise.all([fS(t),Wi(t,e,u)]),[{requiredForAll:o,replicationId:s,hint:i},a]=await r(n);if(o<=Math.max(n,a))return{
confirmed:a,requiredForAll:o,hint:i};let[c,l]=await r(o);if(c.replicationId!==s)throw ji(new Error("the server changed i\
ts role"));return{confirmed:l,requiredForAll:o,hint:c.hint}}async function Sh(t){let e=await t.send(["CLIENT","INFO"]).catch(Oh),n=/ db=(\d+)/.exec(`${e}`)?.[1],r=Number(t.configuredDatabase??
0),o=Number(n??t.getRecordedDatabase?.()??r);return{index:o,isConfigured:o===r,isConfirmed:n!==void 0}}async function Th(t,e){
if(e.isConfigured)return;let n=t(["SELECT",`${e.index}`]);await(e.isConfirmed?n:n.catch(Oh))}function Oh(t){if(!/^(ERR|NOPERM)/.
test(Object(t).message))throw t}var hS=3e4,Bi=class{#e;#t=[];#n=!1;#r;#o;#s;#i=0;#a;constructor(e){this.#e=e}send(e,n,r=()=>n!==0){return new Promise((o,s)=>{
this.#t.push({args:e,replicas:n,needsConfirmation:r,resolve:o,reject:s}),this.#n||this.#c()})}async#c(){for(this.#n=!0,clearTimeout(
this.#a);this.#t.length;){let e=this.#t.splice(0);try{if(this.#e.isClosed())throw No();await K(this.#l(this.#r??await this.#d(),
e))||this.#m()}catch(n){this.#m();for(let{reject:r}of e)r(n)}}this.#n=!1,this.#r&&(this.#a=Vt(setTimeout(this.#m,hS)))}async#l(e,n){
let r=n.map(({args:c})=>e.send(c)),o=this.#u(e.send,n),s=!1,i=n.map(async({replicas:c,needsConfirmation:l,resolve:u,reject:d},m)=>{
try{let f=await r[m];l(f)&&pS(c,await o),u(f)}catch(f){s||=/^READONLY/.test(Object(f).message),d(f)}}),[a]=await Promise.
all([o.catch(()=>{}),...i]);return!s&&!!a&&a.confirmed>=xh(n,a.requiredForAll)}async#u(e,n){let r=xh(n,this.#i);if(!n.some(
({replicas:s})=>s==="all"))return{confirmed:r&&await Wi(e,this.#o,r),requiredForAll:0};let o=await Rh(e,this.#o,r);return this.#i=
o.requiredForAll,o}async#d(){let e,n=this.#e.connect(r=>{e??=r,this.#r===n&&this.#m()});return this.#r=n,this.#e.client.
on?.("end",this.#m),await K(n.opened).catch(r=>Promise.reject(e??r)),this.#s??=await K(Sh(this.#e)),await K(Th(n.send,this.#s)),
this.#o=await K(bh(n.send)),n}#m=()=>{let e=this.#r;this.#r=void 0,this.#i=0,clearTimeout(this.#a),this.#e.client.off?.(
"end",this.#m),e?.close()}};function xh(t,e){return t.reduce((n,{replicas:r})=>Math.max(n,r==="all"?e:r),0)}function pS(t,{
confirmed:e,requiredForAll:n,hint:r}){let o=t==="all"?n:t;if(!(e>=o))throw Eh(e,o,t==="all"?r:void 0)}var Ah=new WeakMap,yS={release:"never","shared-release":"never","queue-release":"if-granted","result-release":"always","\
result-queue-release":"always","flight-store":"always","quorum-release":"always","quorum-query":"always",query:"read","s\
hared-query":"read",scan:"read"};function vh(t,e,{isSupported:n,advice:r}){if(e!=="all"&&(!Number.isSafeInteger(e)||e<0))
throw new TypeError(`${t}(): "replicas" must be a whole number (your number of replicas) or "all".`);if(e&&!n)throw new TypeError(
`${t}(): "replicas" needs a dedicated connection to a single primary. ${r}.`)}function _h(t,e,n){let r=Ah.get(n.client)??
new Bi(n);Ah.set(n.client,r);let o=new Pr,s=(u,d)=>Nr(Do(r,({words:m})=>r.send(m,u,d)),o),i=s(e),a=s(0),c=s(e,u=>cr(Number(
u)));function l(u,d){let m=yS[Kt.get(u)];return m==="if-granted"?Q("queue-release",d).nextToken?c:a:m==="never"?a:m==="r\
ead"?t:i}return{set:i.set,...t.getMany&&{getMany:t.getMany},eval:(u,d,m,f)=>l(u,m).eval(u,d,m,f)}}async function Ch(t,e){try{return await t.call(...e)}catch(n){throw/\bREADONLY\b/.test(Object(n).message)&&t.refreshSlotsCache?.(),
Kf(n)}}var gS={GET:"get",SET:"set",EVAL:"eval",EVALSHA:"evalsha"};function Mo(t){let e=Ii(t),n=r=>{if(t.status==="end")return Promise.
reject(No());let o=r.words;return o[0]=gS[o[0]]??o[0],e(),Rt(t)?Ch(t,o):Rl(t,r)};return vl(t).transport(n)}function Lh(t,e){
return _h(Mo(t),e,{client:t,isClosed:()=>t.status==="end",send:n=>Rl(t,{kind:"read",words:n}),configuredDatabase:rt(t).db,
getRecordedDatabase:()=>t.condition?.select,connect:n=>eh(t,n)})}function vl(t){return Hi.of(t,{isConnecting:()=>!!t.status&&
t.status!=="ready"&&t.status!=="end",commandTimeout:rt(t).commandTimeout,failsWholeQueue:e=>Object(e).name==="MaxRetries\
PerRequestError",watch(e,n){let r=()=>n(kl(t)??t.stream?.errored);return t.on?.("ready",e),t.on?.("close",r),()=>{t.off?.(
"ready",e),t.off?.("close",r)}}})}function Ph(t){return"slots"in t}function Nh(t){let{host:e,port:n}=rt(t);return`${e}:${n}`}function Ih(t){let e=t.status===
"ready"?t.nodes("master").map(Nh):[],n=new Map(e.map(r=>[r,{address:r}]));return t.slots.forEach(([r],o)=>{n.set(r,{address:r,
slot:o})}),[...n.values()]}async function wS(t,{address:e,slot:n}){let r=i=>t.nodes("master").find(a=>Nh(a)===i);r(e)||await new Promise(
i=>t.refreshSlotsCache(i));let o=n===void 0?void 0:t.slots[n]?.[0],s=r(e)??r(o);if(!s)throw new Error(`the cluster clien\
t has no connection to ${e}`);return s}function bS(t,e){let n;return Tl(t,async({words:r})=>{let o=n??await wS(t,e),s=await o.
call(...r);return n=o,s})}async function Dh(t){if(t.status==="end"||!Ph(t)||t.slots.length===0)return;let e=await t.call(
"CLUSTER","SLOTS"),n=new Set(Ih(t).map(({address:o})=>o));if(e.every(([o,s,[i,a]])=>n.has(`${i}:${a}`)))return;let r=await new Promise(
o=>t.refreshSlotsCache(o));if(r)throw r}function Mh(t){return t.status==="end"||!Ph(t)?t.nodes("master").map(Mo):Ih(t).map(
e=>bS(t,e))}var $h=new WeakMap;function Gi(t,e,n){let r=$h.get(t)??ES(e,n);return $h.set(t,r),r}function ES(t,{isRefusal:e,hintFor:n}){
let r=new Map,o,s,i=0,a;async function c(){s=void 0;let y=g=>l(p,g),p={subscriber:void 0,isOpen:!1,onEnded:y};o=p;try{if(p.
subscriber=t({onMessage:d,onEnded:y}),await K(p.subscriber.opened),o!==p)return;p.isOpen=!0;for(let g of r.keys())u(p,g)}catch(g){
y(g)}}function l(y,p){if(o!==y||(a=p??a,m(),!r.size))return;for(let E of r.values())e(_l(p))&&E.confirmation.settle(p),E.
confirmation.settled&&(E.confirmation=Fh());let g=Math.min(50*2**i,2e3)*(1-Math.random()/2);i++,s=Vt(setTimeout(c,g))}async function u(y,p){
let g=r.get(p);try{if(await K(y.subscriber.subscribe(p)),y!==o)return;i=0,a=void 0,g.confirmation.settle()}catch(E){y.onEnded(
E)}}function d(y,p){let{listeners:g}=r.get(y)??{};for(let E of[...g??[]])g?.has(E)&&E(p)}function m(){clearTimeout(s),s=
void 0;let{subscriber:y}=o??{};o=void 0,y?.close()}function f(y,p){r.get(y)===p&&(r.delete(y),r.size?o?.isOpen&&o.subscriber.
unsubscribe(y).catch(()=>{}):m())}function h(y){let p={listeners:new Set,confirmation:Fh()};return r.set(y,p),o?.isOpen?
u(o,y):!o&&!s&&(i=0,a=void 0,c()),p}return{async listen(y,p){let g=r.get(y)??h(y),E=L=>p(L);g.listeners.add(E);let O=()=>{
g.listeners.delete(E)&&!g.listeners.size&&f(y,g)};try{await K(g.confirmation.promise)}catch(L){O();let _=(e(_l(L))?[L]:[
L,a]).map(_l).filter(Boolean).join(", ").replace(/\.$/,""),X=`${_}: pub/sub is unavailable, so waiters fall back to poll\
ing`;throw new b(X,{hint:n(_)})}let C=o;return L=>{O(),L&&C===o&&C?.onEnded(void 0)}}}}function _l(t){let{message:e,code:n}=Object(
t);return`${e||n||""}`}function Fh(){let t=()=>{},e=new Promise((r,o)=>{t=s=>s===void 0?r():o(s)});e.catch(()=>{});let n={
settled:!1,promise:e,settle(r){n.settled=!0,t(r)}};return n}var kS=[[/^(NOAUTH|WRONGPASS)/,"Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recr\
eate the client with the new password"],[/^NOPERM/,"Grant this user the ACL permissions +publish +subscribe +unsubscribe\
 &holdfast:*"],[/max .*(clients|connections)/,"Close some connections or raise maxclients"],[/(unknown|unsupported) command/i,
"This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter"],[/closed/i,"If a proxy does n\
ot support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients"],[/$/,"Check that Redis accept\
s another connection from this host (maxclients, URL, firewall)"]];function qh(t,e){return Gi(t,e,{isRefusal:n=>/^([A-Z]+|unsupported command) /.
test(n),hintFor:n=>kS.find(([r])=>r.test(n))?.[1]})}function $e(t,e,n){let r=`Valid options: ${Object.keys(n).join(", ")}.`;if(!["object","undefined","number"].includes(typeof e))
throw new TypeError(`${t}() does not accept a ${typeof e} as its options. ${r}`);for(let[o,s]of Object.entries(e??{}))if(!(s===
void 0||Object.hasOwn(n,o)))throw new TypeError(`${t}() does not accept the option "${o}". ${r} Pass lock options such a\
s "prefix" and "ttl" to createLocks(), and a client's options to that client.`)}var Hh=3,RS=32,Uh=64,Cl=class{minimum;#e;#t;#n=Uh;#r=0;constructor(e){this.minimum=Math.max(Hh,e??0),this.#e=e?0:RS,this.#t=
this.minimum}get resendsLeft(){return this.#t}get isServerDown(){return this.#t===0}onCommandStarted(){this.isServerDown||
this.#o(),this.#r++}onCommandsEnded(e){this.#r-=e}onResponse(){this.#s(this.minimum),this.#n=Math.min(this.#n+1,Uh)}onResend(){
this.#t--}#o(){let e=Math.min(this.#r,this.#e),n=this.minimum+this.#r+e;this.#s(Math.min(n,this.#t+Hh));let r=Math.min(Math.
max(0,n-this.#t),this.#n);this.#n-=r,this.#t+=r}#s(e){this.#t=Math.max(this.#t,e)}},Ot=class{#e;#t;#n;constructor({connections:e,
shouldResend:n}){this.#e=!!e,this.#t=n,this.#n=new Cl(e)}async send(e,n=Me,r=1){let o=this.#n;for(let c=0;c<r;c++)o.onCommandStarted();
let s=this.#e?o.minimum:o.resendsLeft,i=performance.now()+n,a;try{for(let c=0;;c++)try{let l=await e();return o.onResponse(),
l}catch(l){if(a??=l,c>=s||!this.#r(l,i))throw a;o.onResend()}}finally{o.onCommandsEnded(r)}}#r(e,n){return this.#n.isServerDown||
performance.now()>n?!1:this.#t(e)}};function Ir(t,e){let n=new Ot(e),{getMany:r}=t;return{...t,...r&&{getMany:(o,s)=>n.send(
()=>r(o,s),s)},holdfastVersion:q,set:(o,s,i,a)=>n.send(()=>t.set(o,s,i,a),a),eval:(o,s,i,a)=>n.send(()=>t.eval(o,s,i,a),
a)}}function y$(t,e={}){let{wakeups:n=!0,replicas:r=0}=e;SS(t,e),ah(t);let o=r?Lh(t,r):Mo(t),s=Yf(o),i=Ir(s,{connections:1,shouldResend:oe});
return i.sharesProcess=!0,vl(t).explainTimeoutsOf(i),!r&&zf(t)&&(i.connection="single"),Rt(t)&&(i.nodes=()=>fh(Mh(t)),i.
refreshNodes=()=>Dh(t)),n&&t.duplicate&&(i.wakeups=qh(t,a=>Zf(Xf(t),a))),i}function SS(t,e){if(typeof t?.call!="function")
throw new TypeError(`ioredis() expects an ioredis Redis or Cluster client. ${jf(t)}`);if($e("ioredis",e,{wakeups:!0,replicas:!0}),
t.options?.keyPrefix)throw new TypeError(`ioredis(): ${Bf}`);let{replicas:n=0}=e;vh("ioredis",n,{isSupported:!Rt(t)&&!!t.
duplicate,advice:"Use a Redis client, not a Cluster"})}var g$=Object.freeze({socketTimeout:1e4,reconnectOnError:({message:t})=>t.
includes("READONLY"),keepAlive:3e4,retryStrategy(t){return this?.protocol!==void 0&&this.maxRetriesPerRequest===20&&(this.
maxRetriesPerRequest=90),Math.min(t*50,800)+Math.random()*200},sentinelCommandTimeout:5e3});var Ki=()=>Math.random().toString(36).slice(2,10);function Vi(){return"cache"in(globalThis.Request?.prototype??{})?{cache:"\
no-store"}:{}}var Wh=()=>({"accept-language":`x-${Ki()}`}),$o=t=>`${t} /* ${Ki()} */`;var TS=/^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/,OS="local",jh='Check that "holdfast dev" is running and the U\
RL is correct';function Ll(t){return TS.test(t)}function Bh({url:t,token:e}){return e?.trim()===OS&&Ll(String(t).trim())}function Tn(t){return Pc(t)||/^(Upstash|FailureError$)/.test(Object(t).name)||Eo(t)?!1:Re(t).kind==="unknown"}function Gh(t){
function e(n){if(!Tn(n))throw n;let{hint:r=jh,definitive:o}=Ze(n);throw new b(A(n),{hint:r,definitive:o})}return{...t,set:(...n)=>t.
set(...n).catch(e),eval:(...n)=>t.eval(...n).catch(e),get pipelines(){return t.pipelines===!0}}}function Qi(t){let e=new Map;return n=>{let r=e.get(n)??t(n);return e.set(n,r),r}}var Kh="#!lua flags=allow-key-locking",Pl={before:`
local nonce = table.remove(ARGV) local reply = (function() `,after:`
end)()
if type(reply) ~= 'table' or reply.ok then return {nonce, 0, reply} end
if reply.err then return reply end
local response = {nonce, 1}
for index, item in ipairs(reply) do response[index + 2] = item end
return response`},Vh="return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";var xS=/shebang|unexpected symbol near '#'/i,AS=Qi(t=>{let e=t.startsWith(`
`)?"":`
`;return Kh+e+t});function Yi(t){let e=!0;return async n=>{let{source:r,keys:o}=n;if(!(e&&o.length>0&&!r.startsWith("#!")))
return t(n);try{return await t({...n,source:AS(r)})}catch(a){if(!xS.test(a.message))throw a}let i=await t(n);return e=!1,
i}}var vS=Qi(t=>Pl.before+t+Pl.after),_S=["sendCommand","customCommand","send"];function Qh(t){let e=t;return typeof e?.set!=
"function"?!1:typeof e.eval=="function"||!("url"in e)}function Yh(t){CS(t);let n=LS(Yi(({source:o,keys:s,args:i})=>t.eval(
o,s,i).then(void 0,a=>NS(a,i)))),r={set:async(o,s,{px:i})=>await n(Vh,[o],[s,`${i}`])===1?"OK":null,eval:n,...t.mget&&{getMany:async o=>t.
mget?.(...o)}};return Ir(r,{shouldResend:Tn})}function CS(t){if(typeof t.eval!="function")throw new TypeError('upstash()\
: this client has no eval(). If it is a mock, use memory() from "holdfast/memory".');if(_S.some(e=>e in t))throw new TypeError(
"upstash() expects { url, token } or an @upstash/redis client.")}function LS(t){return async(e,n,r)=>{let o=`nonce-${Ki()}`,
s=await t({source:vS(e),keys:n,args:[...r,o]}),[i,a,...c]=Array.isArray(s)?s:[],l=a?c:c[0]??null;if(i===o)return l;throw new b(
"the client returned a response that does not belong to this command",{hint:"Upgrade @upstash/redis to 1.41.1 or later, \
and check that its signal has not been aborted"})}}var PS=5e4;function NS(t,e){let{message:n}=Object(t);throw/\.map is not a function/.
test(n)?new b("the response had an error instead of results, as it does under a rate limit",{kind:"rate-limited",hint:"S\
end fewer requests. To see the error, use upstash({ url, token }) instead of the client"}):/^(Unable to parse response body|undefined, command was)/.
test(n)?new b(n,{hint:"Upstash or a gateway is unavailable, unless the URL is wrong"}):/^(Command failed: )?ERR max (request|response) size/.
test(n)&&e.join("").length<PS?new b("the client sent this command in a batch that exceeded the size limit",{hint:"Give t\
he locks their own client, or use upstash({ url, token })"}):t}function Zh(t){if(!t)throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment variables of the Nod\
e.js process.");return{url:Xh(t,"UPSTASH_REDIS_REST_URL","KV_REST_API_URL"),token:Xh(t,"UPSTASH_REDIS_REST_TOKEN","KV_RE\
ST_API_TOKEN")}}function Xh(t,e,n){let r=zh(Jh(t,e))||zh(Jh(t,n));if(r)return r;throw new TypeError(`upstash.fromEnv(): \
neither ${e} nor ${n} is set. Set one of them. If the project has a cloudflare.config.ts, also declare it there.`)}function zh(t){
return typeof t=="string"?t.trim():t}function Jh(t,e){if(IS(t))return t.get(e);try{return t[e]}catch(n){if(e in t||/^(NotCapable|PermissionDenied)$/.
test(Object(n).name))throw n;return}}function IS(t){try{return typeof t.get=="function"}catch{return!1}}function Xi(t){let e=Re(t);return e.refused?new D({...e,refused:!1}):t}var DS=1e3,MS=100,Nl=class{#e=new Set;#t="untried";get support(){return this.#t}findHash(e){return this.#t!=="refused"&&
this.#e.has(e)?Mi(e):void 0}onSourceRun(e){this.#e.add(e)}forgetScripts(){this.#e.clear()}setSupport(e){this.#t!=="refus\
ed"&&(this.#t=e)}},zi=new Map;function $S(t){let e=zi.get(t);if(e)return e;zi.size>=MS&&zi.clear();let n=new Nl;return zi.
set(t,n),n}function ep(t,e){let n=$S(t);return async r=>{if(FS(r))return await e(Tt(r));let{source:o,timeout:s}=r;async function i(){
$i(o);let l=await e(Tt(r));return tp(l,r)&&n.onSourceRun(o),l}let c=(s===void 0||s>=DS)&&n.findHash(o);return await(c?qS(
n,r,()=>e(Tt(r,c)),i):i())}}function FS({kind:t,script:e,args:n}){return t!=="release"?!1:e!==Et||!Q("release",n).receiptMode}
async function qS(t,e,n,r){let o=t.support,s="refused",i=!0;try{let a=await n();if(tp(a,e))return t.setSupport("working"),
a}catch(a){let c=Re(a);if(HS(c))throw a;if(s=US(o,a,c)?"doubted":"refused",i=!c.refused,c.situation==="unanswered")throw t.
forgetScripts(),t.setSupport(s),a}t.forgetScripts();try{let a=await r();return t.setSupport(s),a}catch(a){throw i?Xi(a):
a}}function HS({kind:t,situation:e}){return e==="rate-limited"||e==="overtaken"?!0:t==="capacity"||t==="control-flow"}function US(t,e,{
retryable:n}){return t==="doubted"?!1:Fi(e)?!0:t==="working"&&n}function tp(t,{script:e}){return e===Ti||e===Ke?Ic(t):typeof t==
"number"?cr(t):qd(t)}var WS=128,jS=8,Il=16e3,BS=3,GS=[403,404,405],KS=/^ERR This database has /,VS=[400,413];function Ml(){return Object(globalThis.
fetch).__nextPatched?!1:!Reflect.get(globalThis,Symbol.for("next-patch"))}function QS(){return Ni()&&("process"in globalThis||
"Deno"in globalThis)}function rp(t){let e=[],n=new Ot({shouldResend:Tn}),r=0,o=!1;function s(){for(let l of YS(e.splice(
0)))i(l)}async function i(l){let[u]=l;r++,l.length>1?await new Dl(t,l).send(n):await op(t,u).then(u.resolve,u.reject),r--}
function a(){r>0&&QS()?c():Promise.resolve().then(s)}async function c(){o||(o=!0,await Qt(),o=!1,s())}return l=>{let{words:u,
timeout:d,requests:m}=l;if(m?.isOvertaken)return Promise.reject(St());let f=t.chooseLimit(d);return Ml()?Io(f,y=>new Promise(
(p,g)=>{e.push({...l,limit:f,signal:y,resolve:p,reject:g}),a()})):Io(f,y=>t.sendCommand(u,y))}}function YS(t){let e=[],n=t.
filter(r=>!np(r));for(;n.length>0;)e.push(n.splice(0,WS));return[...e,...t.filter(np).map(r=>[r])]}function np({words:t}){
let e=t.at(-1)??"";return e.length>Il?!0:e.length*BS<=Il?!1:new TextEncoder().encode(e).length>Il}function op(t,{words:e,
signal:n}){return t.sendCommand(e,n)}var Dl=class{#e;#t;#n=new AbortController;#r=!1;constructor(e,n){this.#e=e,this.#t=
new Set(n);for(let r of n)r.signal.aborted?this.#o(r):r.signal.addEventListener("abort",()=>this.#o(r))}async send(e){try{
await e.send(()=>this.#s(),void 0,Math.min(this.#t.size,jS))}catch(n){for(let r of this.#t)r.reject(n)}}#o({limit:e}){for(let n of this.#t)
n.limit>e+kr(e)||(n.reject(fl(n.limit)),this.#t.delete(n));this.#t.size===0&&this.#n.abort()}async#s(){let e=[...this.#t];
if(e.length===0)return;let n=e.map(({words:i})=>i),r=await this.#e.postPipeline(n,this.#n.signal).catch(i=>{throw this.#r=
!0,this.#c(),i}),{status:o,body:s}=r;KS.test(Object(s).error)?this.#i(e,r):VS.includes(o)?(this.#r=!0,this.#a()):GS.includes(
o)?this.#a():this.#i(e,r)}#i(e,n){let{status:r,body:o}=n;if(!(r===200&&Array.isArray(o)&&o.length===e.length)){let i=this.#e.
responseError(n);for(let a of e)this.#l(a,i);return}for(let[i,a]of e.entries()){let{result:c,error:l}=Object(o[i]);c!==void 0?
a.resolve(c):this.#l(a,this.#e.responseError({status:l?400:r,body:o[i]}))}}#a(){this.#c();for(let e of this.#t)op(this.#e,
e).then(e.resolve,n=>this.#l(e,n))}#c(){for(let e of this.#t)e.requests?.isOvertaken&&(this.#l(e,St()),this.#t.delete(e))}#l(e,n){
let r=e.kind==="release";e.reject(this.#r&&!r?Xi(n):n)}};var XS=[401,403],Ji=new Map;async function ip(t,e,n){let r=Ji.get(t),o=setTimeout(()=>sp(t,r),3e3);try{let s=r?.getOptions(),i=await n(s);return r&&
s&&zS(t,r,i.status),i}catch(s){throw r&&!r.hasWorked?$l(t,r,void 0):e.aborted&&sp(t,r),s}finally{clearTimeout(o)}}function zS(t,e,n){
XS.includes(n)||(e.hasWorked=!0),(!e.hasWorked||e.endsOnResponse)&&$l(t,e,void 0)}function sp(t,e){e&&!e.hasWorked||$l(t,
e,JS(t))}function $l(t,e,n){Ji.get(t)===e&&(n?Ji.set(t,n):Ji.delete(t),e?.close?.())}function JS(t){if("Bun"in globalThis)
return{getOptions:()=>({keepalive:!1}),endsOnResponse:!0};let e=Reflect.get(globalThis,"Deno");return e?.createHttpClient?
ZS(e):ap()&&{getOptions:()=>eT(t)}}function ZS(t){let e;return{getOptions(){return e??=t.createHttpClient?.({}),{client:e}},
close:()=>e?.close()}}function ap(){return Reflect.get(globalThis,Symbol.for("undici.globalDispatcher.2"))}function eT(t){
let e=ap();if(!e?.compose)return;let{stats:n}=e;if(n&&!(new URL(t).origin in n))return;let r=o=>(s,i)=>o({...s,allowH2:!1},
i);return{dispatcher:e.compose(r)}}function cp(t,e){if(e)return t===400?`${e}`:`HTTP ${t}: ${e}`;let n=t===429||t>=500;return`HTTP ${t}: ${n?"Upstash or a \
gateway is unavailable":"the response is not from Upstash"}`}var tT=/^https?:\/\/[^\s@]+$/,nT=/^[!#-&(-~]+$/;function lp(t){Dr(t,"pass { url, token } or an @upstash/redis client");let{
allowHttp:e,timeout:n=1}=t,r=String(t.url).trim(),o=typeof t.token=="string"?t.token.trim():"";for(let i of["url","token"]){
let a=t[i];Dr(!a?.get,`"${i}" is a Secrets Store binding. Pass its value: await binding.get()`)}Dr(tT.test(r),'"url" mus\
t be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel');let s=r.startsWith("https")||e||Ll(r);return Dr(
s,'http: would expose the token. Use https: or set "allowHttp"'),Dr(nT.test(o),'"token" is empty or contains quotes or s\
paces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel'),Dr(n>=1,'"timeout" must be at least 1 (in millisec\
onds)'),{url:r,token:o}}function Dr(t,e){if(!t)throw new TypeError(`upstash(): ${e}.`)}var rT=12;function dp(t,e){if(e==="")return t;let n=[e,encodeURIComponent(e)].map(s=>s.replace(/\W/g,"\\$&")).join("|");
if(e.length>=rT)return t.replace(new RegExp(n,"g"),"<secret>");let r=new RegExp(`(?<![A-Za-z])(?:${n})(?![A-Za-z])`,"g"),
o=t.replace(r,"<secret>");if(up(t,o))return o;for(let{index:s}of t.matchAll(r)){let i=t.replace(r,(a,c)=>c===s?a:"<secre\
t>");if(up(t,i))return i}return o}function up(t,e){let n=Re(t),r=Re(e);return n.hint===r.hint&&n.situation===r.situation}var oT=408,mp="upstash-sync-token",Zi=class{#e;#t;#n;#r;#o;constructor(e){let{url:n,token:r}=lp(e);this.#e=n,this.#t=n.replace(
/\/?(?=[?#]|$)/,"/pipeline"),this.#n=r,this.#r=e}get databaseId(){return`${this.#e} ${this.#n}`}chooseLimit(e){return this.#r.
timeout??Math.max(Me,Math.round(e??0))}async sendCommand(e,n){return this.readResult(await this.#s(this.#e,e,n))}postPipeline(e,n){
return this.#s(this.#t,e,n)}readResult(e){let{result:n}=Object(e.body);if(e.status===200&&n!==void 0)return n;throw this.
responseError(e)}responseError({status:e,body:n}){let{error:r}=Object(n),o=e>400&&e<500&&e!==oT,s={definitive:!!r&&o,hint:e>=
500?"Try again later":void 0};return new b(dp(cp(e,r),this.#n),s)}#s(e,n,r){return this.#r.fetch||!this.#e.startsWith("h\
ttps:")?this.#i(e,n,r):ip(this.#e,r,o=>this.#i(e,n,r,o))}async#i(e,n,r,o){let i=await(this.#r.fetch??fetch)(e,{method:"P\
OST",headers:{authorization:`Bearer ${this.#n}`,"content-type":"application/json",...Wh(),...this.#o&&{[mp]:this.#o}},body:JSON.
stringify(n),redirect:"manual",signal:r,...Vi(),...o}),a=sT(await i.text());return this.#o=i.headers?.get?.(mp)??this.#o,
{status:i.status,body:a}}};function sT(t){try{return JSON.parse(t)}catch{return}}function Fl(t){let e=new Zi(t),n=rp(e),r=Yi(ep(e.databaseId,n)),o=new Ot({shouldResend:Tn}),s={sendCommand:a=>o.send(()=>n(
a),a.timeout),sendScript:a=>o.send(()=>r(a),a.timeout)},i={...Nr(s),getMany:(a,c)=>s.sendCommand({kind:"read",timeout:c,
words:["MGET",...a]}),get pipelines(){return Ml()},holdfastVersion:q};return t.subscribe&&t.wakeups!==!1&&(i.wakeups=t.subscribe(
t)),Bh(t)?Gh(i):i}var D1=Object.assign(iT,{fromEnv:aT}),fp={fetch:!0,timeout:!0,allowHttp:!0,subscribe:!0,wakeups:!0};function iT(t,e){if(Qh(
t))return ql("upstash",e,{wakeups:!0}),Yh(t);if(e!==void 0&&typeof e!="number")throw new TypeError("upstash() takes its \
options in the same object as the URL and token.");let n=Fl(t);return ql("upstash",t,{url:!0,token:!0,...fp}),n}function aT(t,e){
let n=Zh(t);return ql("upstash.fromEnv",e,fp),Fl({...e,...n})}function ql(t,e,n){let{replicas:r,wakeups:o,subscribe:s}=e??
{};if(r)throw new TypeError('upstash(): "replicas" is not supported. Use ioredis() or nodeRedis(), which can send WAIT s\
afely.');if($e(t,e,n),o&&!s)throw new TypeError('upstash(): "wakeups" needs a URL, a token and "subscribe". Pass those, \
or let waiters poll.')}var hp=([t,e],[n,r])=>e-r||(t<n?-1:t>n?1:0),Yt=class{#e;#t;constructor(e="[]"){this.#e=JSON.parse(e).toSorted(hp),this.#t=
new Map(this.#e)}get size(){return this.#e.length}score(e){return this.#t.get(e)}rank(e){let n=this.score(e);return n===
void 0?-1:this.#n(r=>hp(r,[e,n])<0)}at(e){return this.#e.at(e)}slice(e){return this.#e.slice(e)}countUpTo(e){return this.#n(
([,n])=>n<=e)}set(e,n){this.delete(e),this.#t.set(e,n),this.#e.splice(this.rank(e),0,[e,n])}delete(e){let n=this.rank(e);
return n>=0&&this.#e.splice(n,1),this.#t.delete(e)}deleteRange(e,n){let r=this.#n(([,s])=>s<e),o=this.#e.splice(r,this.countUpTo(
n)-r);for(let[s]of o)this.#t.delete(s);return o.length}toJSON(){return this.#e}#n(e){let[n,r]=[0,this.size];for(;n<r;){let o=n+
r>>>1;e(this.#e[o])?n=o+1:r=o}return n}},cT=/\[("[^"\\]*(?:\\.[^"\\]*)*")/g;function*pp(t="[]"){for(let[,e=""]of t.matchAll(
cT))yield JSON.parse(e)}var Xt=(t,e)=>t.getSorted?.(e)??new Yt(t.get(e));function ea(t,e,n,r){n.size?t.setSorted?t.setSorted(e,n,r):t.set(e,JSON.
stringify(n),r):t.delete(e)}function ta(t,e){let n=Math.floor(t)*1e3;return e>=n&&e<n+999?e+1:n}function k(t,e=-1,n="",r=""){return[t,e,n,`=${j(r)??""}`]}function Mr([t,e,n,r],o){return[t,e,n,r,o]}function $r(t,e,n,r){if(!r||!n)return{write(){},freeLock:()=>t.delete(e),exists:()=>!1,reach:()=>-1};let o={data:t,lock:e,
key:n,mode:r};return t.receiptLists?uT(o,t.receiptLists):lT(o)}function lT({data:t,lock:e,key:n,mode:r}){let o=!1,s=()=>{
o=!0,t.set(n,"1",J)};return{write:s,freeLock(){r==="rename"&&!o?t.set(n,t.get(e),t.pttl(e)):s(),t.delete(e)},exists:()=>t.
get(n)!==void 0,reach:()=>J}}function uT({data:t,lock:e,key:n},r){let o=ni(n,e),s=()=>Math.floor(t.time()/1e3),i=()=>mT(
r.get(e),o),a=()=>{i()||r.set(e,dT(r.get(e),o,s()))};return{write:a,freeLock(){a(),t.delete(e)},exists:i,reach:()=>fT(r.
get(e),s())}}function dT(t,e,n){let r=`${n}`.padStart(fo-dn,"0");return(e+r+t).slice(0,ho)}function mT(t,e){for(let n=0;n<
t.length;n+=fo)if(t.startsWith(e,n))return!0;return!1}function fT(t,e){if(t.length<ho)return J;let n=Number(t.slice(dn-fo));
return Math.max(0,Math.min(J,e-n))}var Hl=class t{lastFence;#e;constructor(e,n){this.lastFence=e,this.#e=n}get text(){return this.lastFence+this.#e}get isFull(){
return this.#e.length>=mo}get allowsFastGrant(){return this.text===""||this.lastFence.length===_e&&this.#e[0]===T}markOf(e){
let n=this.#e.indexOf(F(e));return n<0?void 0:this.#e[n-1]}fenceOf(e){return e.length>=23&&this.#e.startsWith(T+F(e))?this.
lastFence:""}withFence(e){return new t(e,this.#e)}withGrant(e,n){let r=this.#e.replaceAll(T,ie).slice(0,Ce);return new t(
String(n),r).withFirst(e,T)}withSpent(e){let n=this.#e[0]===T?Mt:0,r=this.#e.slice(n,n+Ce-Mt);return new t(this.lastFence||
"0",this.#e.slice(0,n)+ie+F(e)+r)}withLastGrantForcedOut(){return new t(this.lastFence,this.#e.replace(T,fe))}withFirst(e,n){
return new t(this.lastFence,n+F(e)+this.#e)}withMark(e,n){return this.#t(e,n+F(e))}without(e){return this.#t(e,"")}#t(e,n){
let r=this.#e.indexOf(F(e));return r<0?this:new t(this.lastFence,this.#e.slice(0,r-1)+n+this.#e.slice(r+23))}};function Y(t=""){
let e=t.search(/\D|$/);return new Hl(t.slice(0,e),t.slice(e))}function Fr(t,e,n,r,o){return Ul(t,[{recordKey:e,record:n,
token:r}],o)}function Ul(t,e,n){let r=t.time(),o=e.reduce((i,{record:a})=>Math.max(i,Number(a.lastFence)+1),r);if(o>Number.
MAX_SAFE_INTEGER)throw new Error("ERR the last fence of this name is too large");let s=Math.ceil((o-r)/1e3)+Number(n);for(let{
recordKey:i,record:a,token:c}of e)t.set(i,a.withGrant(c,o).text,s);return String(o)}function na(t,[e,n],r,{token:o,ttl:s,recordTtl:i}){let a=r===o?t.pttl(e):Number(s),c="";if(i!==""){let l=Y(t.get(n)),u=l.
markOf(o);if(!u)c=Fr(t,n,l,o,i);else if(r!==void 0&&u===T)c=l.lastFence;else return k("spent")}return r!==o&&t.set(e,o,a),
k("granted",a,c)}var ra=(t,[e],[n="",r])=>t.get(e)!==void 0?null:(t.set(e,n,Number(r)),"OK"),qr=(t,e,n)=>{let[r]=e,{token:o,
wantsTimeLeft:s}=n,i=t.get(r);if(i===void 0||It(i,o))return na(t,e,i,n);let a=Rs(i)?"relayed":"busy";return k(a,s==="1"?
t.pttl(r):-1,"",i)},oa=(t,[e,n],{token:r,ttl:o})=>{let s=t.get(e);return It(s,r)?(o&&t.prolong(e,Number(o)),s!==r&&t.set(
e,r,t.pttl(e)),k("held",o?Number(o):t.pttl(e))):Y(t.get(n)).markOf(r)===fe?k("forced",-1,"",s):s!==void 0&&s!=="."+r?k("\
busy",-1,"",s):k("gone",-1,"",s)},yp=(t,[e,n],{token:r,ttl:o,recordTtl:s,fence:i})=>{if(t.get(e)!==r)return k("gone");t.
prolong(e,Number(o));let a=Y(t.get(n));return Number(a.lastFence)<Number(i)&&t.set(n,a.withFence(i).text,Math.max(t.pttl(
n),Number(s))),k("held",Number(o))},Fo=(t,e,n)=>{let[r,,o]=e;return qo(t,e,n,$r(t,r,o,n.receiptMode))};function qo(t,[e,
n],{token:r,keepFor:o,recordTtl:s},i){let a=t.get(e);if(It(a,r))return o==="0"?i.freeLock():(i.write(),t.set(e,"."+r,Number(
o))),k("freed");if(a==="."+r||i.exists())return k("freed");if(!n)return k("gone");let c=Y(t.get(n)),l=c.markOf(r);return l===
fe?k("forced"):l||!s?k("gone",i.reach()):(t.set(n,c.withSpent(r).text,Math.max(t.pttl(n),Number(s))),k(c.isFull?"gone":"\
unrecorded",i.reach()))}function Wl(t,e,n="",r="",o=""){if(!ln(n))return;let s=Or(o)!==void 0;!s&&ln(r)||t.publish(Cs(e),
s?_s:or)}var gp=(t,[e,n],{token:r,ttl:o,recordTtl:s,expected:i})=>{let a=t.get(e),c=Y(t.get(n));if(a===r){if(c.markOf(r)===
T)return k("granted",t.pttl(e),c.lastFence);let d=Fr(t,n,c.withLastGrantForcedOut(),r,s);return k("granted",t.pttl(e),d)}
if(a===void 0)return k("gone");if(a!==i)return k("busy",-1,"",a);let l=wd(a);l&&(c=c.without(l).withFirst(l,Xe(a)?ie:fe));
let u=Fr(t,n,c,r,s);return Wl(t,e,a),t.set(e,r,Number(o)),k("granted",Number(o),u)},hT=(t,[e,n],{wantsValue:r})=>{let o=t.
get(e);if(o===void 0)return k("free");let s=t.pttl(e);if(r==="1")return["held",s,"",`=${o}`];if(Xe(o))return k("kept",s);
let i=zn(o);return i?k("shared",s,i):k("held",s,Y(t.get(n)).fenceOf(dt(o)),o)},wp=(t,e,n)=>{let r=hT(t,e,n);return e[2]?
Mr(r,Xt(t,e[2]).countUpTo(Z)):r},jl=(t="")=>t.slice(0,-1).replace(/\\(.)/gs,"$1"),bp=(t,e,{pattern:n})=>{let r=jl(n);return[
"=0",...t.keys().filter(s=>s.startsWith(r)).map(s=>`=${s}`)]};function Ep(t,e){return String(Number(Y(t.get(e)).lastFence)||t.time())}var kp=(t,e,n)=>{let[r,o,s=""]=e,{failuresAfter:i,
resultsAfter:a}=n,c=t.get(s)??"",{fence:l="",kind:u,text:d}=Or(c)??{},m=h=>h!==""&&Number(l)>Number(h);if(u===jt&&m(a))return[
"kept",-1,l,`=${d}`];if(u===Bt&&m(i))return["failed",-1,l,"="];let f=qr(t,[r,o],n);return f[0]==="granted"?(u===Bt&&t.delete(
s),hi(c)&&(f[3]=`=${xr}`),f):(a===""?f[2]=Ep(t,o):u&&(f[2]=l),f[0]==="relayed"&&ln(t.get(r))&&(f[0]="flying"),f)},Rp=(t,[
,e,n=""],{wantsFence:r})=>{if(r==="1")return["free",-1,Ep(t,e),"="];let{fence:o="",kind:s,text:i}=Or(t.get(n))??{};return s?
[s===jt?"kept":"failed",-1,o,`=${i}`]:["free",-1,"","="]},Sp=(t,[e,,n=""],{token:r,resultTtl:o,result:s})=>{let i=Xc(t.get(
n)),a=Xc(s);return i===a?["held",-1,"","="]:i>a||t.get(e)!==r?["gone",-1,"","="]:(t.set(n,s,Number(o)),["held",-1,"","="])};function pT(t,{token:e,otherIds:n}){return[F(e),...n.split(" ")].slice(0,t.length/Ar).map((o,s)=>{let[i="",a="",c=""]=t.
slice(s*Ar,(s+1)*Ar);return{position:s+1,lock:i,recordKey:a,queueKey:c,token:o+e.slice(23)}})}function yT(t,{position:e,
lock:n,queueKey:r,token:o},s){let i=t.get(n),a=i===void 0;if(i===o||a&&!s)return;let c=Xt(t,r).countUpTo(Z);if(!(a&&c===
0))return Mr(k("busy",a?0:t.pttl(n),`${e}`,i),c)}var Tp=(t,e,n)=>{let{ttl:r,recordTtl:o,fair:s,suspect:i}=n,a=pT(e,n);for(let m of[
a[Number(i)-1],...a]){let f=yT(t,m,s);if(f)return f}let c=a.map(m=>({...m,record:Y(t.get(m.recordKey))})),l=c[0]?.record.
lastFence;if(c.every(({lock:m,token:f,record:h})=>t.get(m)===f&&h.markOf(f)===T&&h.lastFence===l))return k("granted",t.pttl(
e[0]),l);if(c.some(({lock:m,token:f,record:h})=>t.get(m)===f||h.markOf(f)))return k("spent");let d=Ul(t,c,o);for(let{lock:m,
token:f}of a)t.set(m,f,Number(r));return k("granted",Number(r),d)};var gT=45e3,Bl=class{#e;#t;members;constructor(e,n){if(this.#e=e,this.#t=n,this.members=Xt(e,n),!e.hasSubscriber)return;
let r=Math.floor(e.time()/1e3)+mn;for(let[o]of this.members.slice(this.length))e.hasSubscriber(o)&&this.members.set(o,r)}get length(){
return this.members.countUpTo(Z)}score(e){return this.members.score(e)}save(e=this.#e.pttl(this.#t)){ea(this.#e,this.#t,
this.members,e)}slackFor(e,n){let{queueSlack:r}=this.#e;if(!r)return 0;let o=this.members.size-this.length-(this.score(e)===
void 0?0:1);return Math.max(0,Math.min(o*r,tr-n))}canSkipHeartbeat(e,n,r){if(this.#e.hasSubscriber?.(e))return this.#e.pttl(
this.#t)>gT;if(this.slackFor(e,n)===0)return!1;let o=(this.score(e)??0)-r;return o>n&&o<po}remove(...e){let n=this.members.
size;for(let r of e)this.members.delete(r);this.members.size!==n&&(this.length||this.members.deleteRange(-1/0,1/0),this.
save())}};function Op(t){let[,e,n]=/^(\S+) (.*)$/s.exec(t)??[];return e&&n?{address:e,token:n,id:F(n)}:void 0}function*sa(t){
for(let e of pp(t)){let n=Op(e);n&&(yield n)}}var zt=class{queue;now;entry;token;record;mark;#e;#t;#n;constructor(e,n,{token:r,
recordTtl:o,address:s}){this.#e=e,this.#t=n,this.#n=o,this.queue=new Bl(e,n[2]??""),this.now=Math.floor(e.time()/1e3),this.
token=r,this.entry=`${s} ${r}`,this.record=Y(e.get(n[1])),this.mark=this.record.markOf(r)}recordGrant(e){return Fr(this.#e,
this.#t[1],this.record,e,this.#n)}dequeue(){this.queue.remove(this.entry,F(this.token))}first(){let e=[],n;for(let r=0;r<
nr&&!n;r++){let[o=""]=this.queue.members.at(r)??[],s=Op(o);if(!s)break;let{address:i,token:a,id:c}=s,l=Math.floor((this.
queue.score(i)??0)-this.now);l>0&&l<po&&!e.includes(i)&&!this.record.markOf(c)?n={entry:o,address:i,token:a,id:c,left:l}:
e.push(o,c)}return this.queue.remove(...e),n&&this.#e.queueSlack&&n.address!==n.id&&(n.left=Math.min(n.left,mn)),n}wake(e){
e&&e.address!==e.id&&this.#e.publish(e.address,e.id)}handOver(){let e=this.first();if(!(!e||e.token===this.token))return this.
queue.remove(e.entry,e.id),this.recordGrant(e.token),this.#e.set(this.#t[0],"?"+e.token,e.left),this.wake(e),"?"+e.token}enqueue(e,n,r){
let{address:o,entryTtl:s,waited:i}=r;if(!s)return k("busy",n,"",e);let{queue:a,entry:c,now:l}=this,u=Number(s),d=a.score(
c)===void 0,m=d||!a.canSkipHeartbeat(o,u,l);a.members.set(o,l+u+a.slackFor(o,u)),d&&this.#r(i),m&&a.save(yo);let f=a.members.
rank(c);if(gd(e))return["handed",n,"",`=${e}`,f];let h=f>0||Xe(e)||Rs(e);return Mr(k(h?"waiting":"watch",n,"",e),f)}#r(e){
let{members:n,length:r}=this.queue;n.deleteRange(Z+1,this.now);let o=this.now-$t-Number(e),s=e||!r?0:n.at(r-1)?.[1]??0;n.
set(this.entry,Math.max(s+1,o))}},xp=(t,e,n)=>{let[r]=e,{token:o,ttl:s,waited:i,fair:a}=n,c=t.get(r);if(c===void 0&&(!i&&
!a))return na(t,e,c,n);if(It(c,o))return na(t,e,c,n);let u=new zt(t,e,n);if(u.mark)return u.dequeue(),k("spent");if(c===
void 0&&(c=u.handOver()),c!==void 0)return u.enqueue(c,t.pttl(r),n);u.dequeue();let d=u.recordGrant(o);return t.set(r,o,
Number(s)),k("granted",Number(s),d)};function Gl(t,e,n,r){let[o]=e,s=t.get(o),i=wT(t,e,n);return It(s,n.token)&&Wl(t,o,s,
t.get(o),r),i}var wT=(t,e,n)=>{let[r,,o="",s]=e,i=$r(t,r,s,n.receiptMode);if(!(t.pttl(o)!==-2))return qo(t,e,n,i);let{token:c,
keepFor:l,address:u,nextToken:d,nextTtl:m}=n,f=It(t.get(r),c),h=new zt(t,e,n),[y]=h.queue.members.at(0)??[];if(h.dequeue(),
!(f&&l==="0"))return(f||y===h.entry)&&h.wake(h.first()),qo(t,e,n,i);i.write();let{record:g}=h;return g.allowsFastGrant&&
t.time()>Number(g.lastFence)&&!g.markOf(d)&&y===`${u} ${d}`?(h.queue.remove(y),t.set(r,d,Number(m)),Number(h.recordGrant(
d))):h.handOver()?k("freed"):qo(t,e,n,i)};var Ap=(t,e,n)=>{let[r,o,s,i]=qr(t,e,n);return r==="granted"||r==="spent"?[r,o,s,i]:["busy",o,"",`=${t.get(e[0])}`]},vp=(t,e,n)=>{
let r=oa(t,e,n);return r[0]==="gone"&&(r[2]=String(t.time())),r},_p=(t,[e,n],r)=>{let{token:o,ttl:s,recordTtl:i,fence:a,
deadline:c}=r,l=Y(i?t.get(n):""),u=l.markOf(o),d=t.time(),m=u===er||u===fe;if(t.get(e)===void 0&&s&&!m&&d<=Number(c)&&t.
set(e,o,Number(s)),t.get(e)!==o)return k("gone");if(!i)return k("held",t.pttl(e));let f=Number(l.lastFence),h=Math.max(Number(
a),f);if(u!==T||f<h){let y=Math.max(0,Math.ceil((h-d)/1e3));t.set(n,l.without(o).withGrant(o,h).text,y+Number(i))}return k(
"held",t.pttl(e),String(h))},Cp=(t,e,n)=>{let[,r]=e,{token:o,recordTtl:s}=n,i=Fo(t,e,n);if(!s)return i;let a=Y(t.get(r)),
c=a.markOf(o);return(c===T||c===ie)&&t.set(r,a.withMark(o,er).text,t.pttl(r)),i},Lp=(t,[e,n])=>{let r=t.get(e);if(r===void 0)
return k("free");let o=Y(t.get(n)).fenceOf(r);return["held",t.pttl(e),o,`=${r}`]};function Pp(t){return Array.from({length:me(t).weight-1},(e,n)=>Rd(t,n+2))}function Ip(t){return t!==void 0&&me(t.token).
weight>1}var Ho=class{#e;#t;#n;#r;#o;held;#s;hasAdmitted=!1;blockedWaiter;constructor(e,n,r,o){this.#e=e,this.#t=n,this.#n=
r,this.#r=o,this.held=e.get(n),this.#s=zn(this.held),this.#o=Xt(e,r)}get isShared(){return this.#s!==void 0}get lockTtl(){
return this.#e.pttl(this.#t)}scoreOf(e){return this.#o.score(e)}stateOf(e){if(this.held==="?"+e)return"holding";let n=this.
scoreOf(e);return n?n>this.#r?this.isShared?"holding":"lost":n%1===rr-1?"lost":"ended":"unknown"}holdFor(e,n,r=""){for(let o of[
r+e,...Pp(e)])this.#o.set(o,this.#r+n)}remove(e,{isLost:n}){if((this.scoreOf(e)??0)>0)for(let o of Pp(e))this.#o.delete(
o);n?this.markLost(e):this.markReleased(e)}markLost(e){this.#o.set(e,rr-this.#r)}markReleased(e){this.#o.set(e,-this.#r)}removeExpired(){
let e=this.#r-ze;this.#o.deleteRange(-e,e)>0&&this.save()}save(e=this.#e.pttl(this.#n)){ea(this.#e,this.#n,this.#o,e)}activeCount(){
return this.#o.size-this.#o.countUpTo(this.#r)}get latest(){return this.#o.at(-1)?.[1]??0}longest(){return this.#o.slice(
this.#o.size-Math.min(this.activeCount(),Le)).toReversed()}listed(){let e=this.#o.slice(this.#o.countUpTo(this.#r)).toReversed(),
n=new Set(e.filter(([r])=>!Xe(r)).slice(0,Le));return e.filter((r,o)=>o<Le||n.has(r))}timeUntilRoom(e){let{isShared:n,limit:r,
weight:o}=me(e);if(!n)return 1/0;if(this.activeCount()+o<=r)return;let[,s]=this.#o.at(o-r-1);return Math.floor(s-this.#r)}setExpiry(){
let e=Math.max(0,Math.ceil(this.latest)-this.#r);this.#s&&e>0&&this.#e.set(this.#t,Td(this.#s),e),this.save(e+ze)}open(e,n,r){
return this.latest>0&&this.#i(),this.#s=r,this.holdFor(e.token,n),this.grantPermit(e,n)}#i(){for(let[e]of this.longest())
this.markLost(e);this.#o.deleteRange(this.#r+go,1/0),this.removeExpired()}grantPermit(e,n){let{token:r}=e;return Number.
isInteger(this.scoreOf(r))||this.#a(r,n),e.dequeue(),this.admitWaiters(e),this.setExpiry(),k("granted",this.scoreOf(r)-this.#r,
this.#s)}#a(e,n){this.removeExpired(),this.holdFor(e,n)}vacate(e,{wasActive:n}){e.handOver()||this.#e.delete(this.#t),this.
save(this.isShared&&n?void 0:ze)}admitWaiters(e){for(let n=0;n<Os;n++){let r=e.first();if(!r||r.token===e.token)return!0;
let o=this.scoreOf(r.token)===void 0;if(o&&this.timeUntilRoom(r.token)!==void 0)return this.blockedWaiter=r,!1;e.queue.remove(
r.entry,r.id),o&&(this.holdFor(r.token,r.left+go),this.hasAdmitted=!0,e.wake(r))}return!1}};function Dp(t,e,n){let r=new zt(
t,e,n),o=new Ho(t,e[0],e[3]??"",r.now);return{script:r,holders:o}}function bT(t,{waited:e,fair:n}){return!e&&!n&&!Ip(t.first())}
var Mp=(t,e,n)=>{let{token:r,ttl:o}=n,{script:s,holders:i}=Dp(t,e,n),c=i.isShared&&i.scoreOf(r)===void 0?i.timeUntilRoom(
r):void 0;return c!==void 0&&!n.entryTtl?k("busy",c):i.held==="?"+r?s.mark===T?i.open(s,Number(o),s.record.lastFence):i.
open(s,Number(o),s.recordGrant(r)):i.stateOf(r)==="holding"?i.grantPermit(s,Number(o)):i.scoreOf(r)!==void 0||s.mark?(s.
dequeue(),k("spent")):ET(s,i,n)};function ET(t,e,n){let{token:r,ttl:o}=n,{held:s}=e;if(s===void 0&&!bT(t,n)&&(s=t.handOver()),
s===void 0)return e.open(t,Number(o),t.recordGrant(r));if(!e.isShared)return t.enqueue(s,e.lockTtl,n);let i=e.admitWaiters(
t),a=e.timeUntilRoom(r);return i&&a===void 0?e.grantPermit(t,Number(o)):(e.hasAdmitted&&e.setExpiry(),t.enqueue(s,a??e.lockTtl,
n))}var $p=(t,[e,n],{token:r,ttl:o})=>{let s=Math.floor(t.time()/1e3),i=new Ho(t,e,n,s),a=i.scoreOf(r)??0;return i.held===
void 0?k("gone"):a<=s?k("busy"):i.isShared?o?(a<s+Number(o)&&(i.holdFor(r,Number(o)),i.setExpiry()),k("held",Number(o))):
k("held",Math.floor(a-s)):k("forced")},Fp=(t,e,n)=>{let[r,,,,o]=e,{token:s,keepFor:i,forced:a,receiptMode:c}=n,l=$r(t,r,
o,c),{script:u,holders:d}=Dp(t,e,n),m=d.stateOf(s),f=m==="holding",h=d.scoreOf(s)??0,y=h>u.now,p=u.queue.members.rank(u.
entry)===0;f&&l.write(),d.removeExpired(),u.dequeue(),d.remove(s,{isLost:f?a==="1":m==="lost"});let g=f&&d.isShared&&i!==
"0";return g&&d.holdFor(s,Number(i),"."),(d.isShared?m!=="unknown"&&d.activeCount()===0:f)?(d.vacate(u,{wasActive:y}),Np(
m,d.held,l)):(f&&d.admitWaiters(u),i!=="0"||p?u.wake(u.first()):Ip(d.blockedWaiter)&&u.wake(d.blockedWaiter),y&&h<=d.latest&&
!g&&!d.hasAdmitted?d.save():d.setExpiry(),Np(m,d.held,l))};function Np(t,e,n){return t==="holding"||n.exists()?k("freed"):
t==="ended"?k("gone",n.reach()):t==="lost"&&e!==void 0?k("forced"):k("unrecorded",n.reach())}var qp=(t,[e,,,n=""])=>{let r=Math.
floor(t.time()/1e3);return new Ho(t,e,n,r).listed().map(([o,s])=>`=${Math.floor(s-r)} ${o}`)};function H(t,e){return(n,r,o)=>e(n,r,Q(t,o))}function Hp(t,e){return(n,r,o)=>{let[s]=r,{releaseList:i,resultTtl:a,result:c}=df(
o),{token:l}=Q("release",i);return n.get(s)===l&&n.set(r.at(-1),c,Number(a)),e(n,r,Q(t,i),c)}}var Uo={acquire:H("acquire",
qr),extend:H("extend",oa),release:H("release",Fo),force:H("force",gp),query:H("query",wp),scan:H("scan",bp),join:H("join",
yp),"list-acquire":H("list-acquire",Tp),"queue-acquire":H("queue-acquire",xp),"queue-release":H("queue-release",Gl),"sha\
red-acquire":H("shared-acquire",Mp),"shared-extend":H("shared-extend",$p),"shared-release":H("shared-release",Fp),"share\
d-query":H("shared-query",qp),"quorum-acquire":H("quorum-acquire",Ap),"quorum-extend":H("quorum-extend",vp),"quorum-repa\
ir":H("quorum-repair",_p),"quorum-release":H("quorum-release",Cp),"quorum-query":H("quorum-query",Lp),"flight-acquire":H(
"flight-acquire",kp),"flight-query":H("flight-query",Rp),"flight-store":H("flight-store",Sp),"result-release":Hp("releas\
e",Fo),"result-queue-release":Hp("queue-release",Gl)},Up=t=>Uo[Kt.get(t)];var jp=864e5,Bp=365*jp,Wp=20*Bp;function Kl(t,e=0){return t-e>Z&&t+e<$t+Z}var ia=class{#e;#t=0;timeAt(e){if(this.#e??=Kl(
e,Bp)?0:$t-Math.floor(e/Wp)*Wp,!Kl(e+this.#e)){let n=Kl(this.#t,jp)?Math.floor(this.#t)+1:$t;this.#e=n-Math.floor(e)}return this.#t=
e+this.#e,this.#t}};var Gp={value:"",expires:Number.NEGATIVE_INFINITY},Kp=1024,kT=1024,aa=class{#e;#t=new ia;#n=new Map;#r=new Map;#o=Kp;#s=0;#i;constructor(e){
this.#e=e}runScript(e){this.#i=this.#e();try{return e()}finally{this.#i=void 0}}#a(){return this.#i??this.#e()}time(){return this.#s=
ta(this.#t.timeAt(this.#a()),this.#s),this.#s}#c(e){let n=this.#n.get(e);if(!(!n||n===Gp)){if(Math.floor(this.#a())<=n.expires)
return n;this.delete(e)}}get(e){let n=this.#c(e)?.value;return typeof n=="object"?JSON.stringify(n):n}getSorted(e){let n=this.#c(
e)?.value;return typeof n=="object"?n:new Yt(n)}setSorted(e,n,r){this.set(e,n,r)}set(e,n,r){this.#n.set(e,{value:n,expires:Math.
floor(this.#a())+r});let o=typeof n=="string"?n.length:0;this.#o-=1+o/kT,this.#o<=0&&this.#l()}#l(){let e=Math.floor(this.#a());
for(let[n,{expires:r}]of this.#n)r<e&&this.#n.delete(n);this.#o=Math.max(Kp,this.#n.size)}delete(e){this.#n.has(e)&&this.#n.
set(e,Gp)}pttl(e){let n=this.#c(e);return n?n.expires-Math.floor(this.#a()):-2}prolong(e,n){let r=this.#c(e);r&&(r.expires=
Math.max(r.expires,Math.floor(this.#a())+n))}keys(){return[...this.#n.keys()].filter(e=>this.#c(e))}publish(e,n){let r=[
...this.#r.get(e)??[]];for(let o of r)Promise.resolve().then(()=>{this.#r.get(e)?.has(o)&&o(n)});return r.length}listen(e,n){
let r=s=>n(s),o=this.#r.get(e)??new Set;return this.#r.set(e,o.add(r)),()=>{o.delete(r),!o.size&&this.#r.get(e)===o&&this.#r.
delete(e)}}};function Qp(t){if(typeof Cloudflare>"u"||Cloudflare.compatibilityFlags?.handle_cross_request_promise_resolution!==!1)return!1;
let e="clock"in setTimeout||"clock"in setInterval,n="timer"in Object(t);return!e&&!n}function Yp(t,e,n){let{isOwnRequest:r,
deliveries:o}=ST(t),s=[];function i(){for(;s.length>0&&o.has(i);)n(s.shift())}o.add(i);let a=t.listen(e,c=>{r()?n(c):s.push(
c)});return()=>{o.delete(i),a()}}var RT=16,Vp=new WeakMap;function ST(t){let e=Vp.get(t)??new Set;Vp.set(t,e);for(let o of e)
if(o.isOwnRequest())return o;let n=TT(()=>e.delete(n));e.add(n);let[r]=e;return e.size>RT&&e.delete(r),n}function TT(t){
let e=new Set,n=clearInterval,r=setInterval(()=>{for(let o of e)o();e.size>0||(n(r),t())},5);return{isOwnRequest:OT(),deliveries:e}}
function OT(){let{0:t}=new WebSocketPair;return()=>{try{return t.readyState!==void 0}catch{return!1}}}function rq(t={}){$e("memory",t,{clock:!0,wakeups:!0});let{clock:e}=t,n=new aa(()=>(e??Date).now()),r={holdfastVersion:q,
advice:"memory() responds immediately, so the clock must have jumped. Advance fake timers with their Async functions",async set(o,s,{
px:i}){return n.get(o)!==void 0?null:(n.set(o,s,i),"OK")},async eval(o,s,i){let a=Up(o);if(!a)throw xT();return n.runScript(
()=>a(n,s,i))},getMany:async o=>o.map(s=>n.get(s)??null),entries:()=>n.keys().map(o=>({key:o,value:n.get(o),pttl:n.pttl(
o)}))};return t.wakeups===!1||(r.wakeups={independent:!0,async listen(o,s){return Qp(e)?Yp(n,o,s):n.listen(o,s)}}),r}function xT(){
let t=new Error("ERR memory() can only run holdfast's own scripts");return Object.assign(t,{definitive:!0,hint:Ae})}var Xp=`If the project has a cloudflare.config.ts, see holdfast's docs/platforms/cf.md. Otherwise, add to your wrangler \
configuration, in wrangler.jsonc

"durable_objects": { "bindings": [{ "name": "LOCKS", "class_name": "LocksObject" }] },
"exports": { "LocksObject": { "type": "durable-object", "storage": "sqlite" } }
// If it has "migrations", add to those instead of "exports": { "tag": "locks", "new_sqlite_classes": ["LocksObject"] }

or, only if the project has no wrangler.jsonc or wrangler.json, in wrangler.toml

[[durable_objects.bindings]]
name = "LOCKS"
class_name = "LocksObject"

[exports.LocksObject]
type = "durable-object"
storage = "sqlite"
# If it has [[migrations]], add one instead of [exports], with tag = "locks" and new_sqlite_classes = ["LocksObject"]`,Yl=`${Xp}\


and to the Worker's main module

export { LocksObject } from "holdfast/durable-object";
`,AT=`The class needs SQLite storage, and a deployed class cannot change its storage. Export LocksObject under a second \
name and use that name below. ${Xp}
`,Ql=1e3,Vl=t=>({hint:t,definitive:!0,retryAfter:1/0}),vT=[[/free tier/i,{hint:"Wait until midnight UTC or upgrade to th\
e paid plan",definitive:!0}],[/Too many (API requests|subrequests)/i,Vl('Increase "ttl" for a long job, acquire fewer lo\
cks, or raise the subrequest limit of this Worker')],[Cr.pattern,Vl(Cr.hint)],[/depth limit exceeded/i,Vl("Route this re\
quest through fewer Workers and Durable Objects")],[/^Worker ".*" not found/,{hint:`Check the binding's script_name, or \
its "worker" in cloudflare.config.ts. If that is another Worker, also run wrangler dev or cf dev for it`,definitive:!0}],
[/serialize object of type "(Js)?RpcPromise"/,{hint:"Pass the binding itself to the adapter, as in durableObject(env.LOC\
KS), and not a stub",definitive:!0}],[/SQLITE_TOOBIG/,{hint:Lr,definitive:!0}],[/not declared to use SQLite|not backed by SQL/,
{hint:AT}],[/overloaded/i,{hint:'Too many callers are contending for this lock. Decrease "wait" or spread them over more\
 locks',retryAfter:Ql}],[/too much load/i,{hint:"Create fewer new locks at a time",retryAfter:Ql}],[/^internal error/,{hint:`\
Try again later. If every call fails, the Worker does not export the class. ${Yl}`}]];function ca(t){return vT.find(([e])=>e.
test(t))?.[1]??{hint:"Try again later"}}var _T=[/object has moved/,/this version can no longer access storage/,/storage is no longer accessible/,
/instance is no longer active/,/Durable Object reset/,/caused object to be reset/];function Xl({message:t,retryable:e}){
return ca(t).definitive?!1:e===!0||_T.some(n=>n.test(t))}function zl({message:t,retryable:e,overloaded:n}){let{retryAfter:r=n?
Ql:void 0,...o}=ca(t);throw new b(t,{...o,retryAfter:r,marks:{retryable:e,overloaded:n}})}function zp(t){let{retryAfter:e,
definitive:n,marks:r}=Ze(t);return e||n?!1:r?.retryable??(oe(t)||Xl(t))}var Jp={acquire:"acquire/1",extend:"extend/1",release:"release/1",force:"force/1",query:"query/1",join:"join/1","queue-a\
cquire":"line-acquire/2","queue-release":"line-release/1","shared-acquire":"shared-acquire/3","shared-extend":"shared-ex\
tend/2","shared-release":"shared-release/1","shared-query":"shared-query/1","flight-acquire":"flight-acquire/1","flight-\
query":"flight-query/1","flight-store":"flight-store/1","result-release":"release-leaving/1","result-queue-release":"lin\
e-release-leaving/1"},Zp=new Map([["set/1",ra],...Object.entries(Jp).map(([t,e])=>[e,Uo[t]])]);function ey(t){return Jp[Kt.
get(t)]}function ty(t){return Array.isArray(t)&&typeof t[0]=="string"&&Number.isFinite(t[1])}var Jl=3e5,CT=Jl-J,LT=1,la=class{receiptLists={
get:e=>this.#u(e)?.list??"",set:(e,n)=>{this.#n.set(e,{list:n})}};#e;#t=[];#n=new Map;#r=0;#o=0;#s;constructor(e){this.#e=
e,e.blockConcurrencyWhile(async()=>{this.#o=await e.storage.getAlarm()??0})}transaction(e){this.#t=[],this.#s=Date.now();
let n=this.#o;try{let r=this.#e.storage.transactionSync(()=>{let o=e();return this.#d(),o});for(let[o,s]of this.#t)try{o.
send(s)}catch{}return r}catch(r){throw this.#o=n,r}finally{this.#s=void 0,this.#n.clear()}}#i(){return this.#s??Date.now()}time(){
return this.#r=ta(this.#i(),this.#r),this.#r}#a(e){let n=this.#e.storage.kv.get(e);return ty(n)?n:void 0}#c(e){let n=this.#a(
e);return n&&this.#i()<=n[1]?n:void 0}#l(e,n,r){let o=this.#u(e);this.#e.storage.kv.put(e,o?[n,r,o]:[n,r]),this.#n.delete(
e)}#u(e){return this.#n.get(e)??this.#a(e)?.[2]}#d(){for(let e of this.#n.keys()){let n=this.#c(e);n?this.#l(e,n[0],n[1]):
this.delete(e)}}get(e){return this.#c(e)?.[0]}set(e,n,r){let o=this.#i();this.#l(e,n,o+r),this.setAlarmBy(o+r+Jl,1/0)}delete(e){
this.#u(e)?this.#l(e,"",this.#i()-CT):this.#e.storage.kv.delete(e)}pttl(e){let n=this.#c(e);return n?n[1]-this.#i():-2}prolong(e,n){
let r=this.#c(e);r&&this.#i()+n>r[1]&&this.set(e,r[0],n)}keys(){return[...this.#e.storage.kv.list()].map(([e])=>e).filter(
e=>this.#c(e))}#m(e){return this.#e.getWebSockets(e).filter(({readyState:n})=>n===LT)}hasSubscriber(e){return this.#m(e).
length>0}publish(e,n){let r=this.#m(e);for(let o of r)this.#t.push([o,n]);return r.length}isNotified(e){return this.#t.some(
([,n])=>n===e)}setAlarmBy(e,n=e+1e3){this.#o>Date.now()&&this.#o<=n||(this.#o=e,this.#e.storage.setAlarm(e))}async empty(){
let n=[...this.#e.storage.kv.list()].map(([,o])=>o).filter(ty).map(([,o])=>o),r=Math.max(0,...n)+Jl;if(r>Date.now())return this.
setAlarmBy(r);this.#o=0,await this.#e.storage.deleteAlarm(),await this.#e.storage.deleteAll()}};var PT=3e3,ua=class{#e;#t;constructor(e,n){this.#e=e,this.#t=new la(this.#e)}async fetch(e){let{pathname:n,searchParams:r}=new URL(
e.url),o=n.slice(1);if(o==="listen/1")return this.#r(r.get("channel")??"");let s=Zp.get(o);if(!s)return ny(`the Durable \
Object does not support ${o} because it runs an older version of holdfast`,"Deploy the Worker that exports LocksObject t\
o 100% of its traffic","unknown-operation");let[i,a]=await e.json();try{return Response.json(this.#t.transaction(()=>this.#n(
s,i,a)))}catch(c){let{message:l}=c;if(Xl(c))throw c;return ny(l,ca(l).hint)}}#n(e,n,r){let[o]=n,[s]=r,[i]=sa(this.#t.get(
te+o)),a=e(this.#t,n,r),[c]=sa(this.#t.get(te+o));if(!c)return a;let l=s?.startsWith(c.id)||this.#t.isNotified(c.id);return c.
id!==i?.id&&!l&&this.#t.publish(c.address,c.id),this.#t.setAlarmBy(Date.now()+Math.max(this.#t.pttl(o),0)+1),a}#r(e){let{
0:n,1:r}=new WebSocketPair;return this.#e.acceptWebSocket(r,[e]),new Response(null,{status:101,webSocket:n})}async alarm(){
let e=this.#t.keys().find(r=>r.startsWith(te));if(!e)return this.#t.empty();let n=this.#t.pttl(e.slice(te.length));this.#t.
transaction(()=>{if(this.#t.setAlarmBy(Date.now()+(n<0?PT:n+1)),!(n>=0)){for(let{address:r,id:o}of sa(this.#t.get(e)))if(this.#t.
publish(r,o))return}})}webSocketClose(e){e.close()}};function ny(t,e,n){return Response.json({error:t,hint:e,kind:n},{status:400})}async function ry(t,e){let n=!1,r=()=>{};function o(c){n||t(c)}function s(){let c=new AbortController;return r=()=>c.abort(),
e(o,c.signal)}function i(c){return new Promise(l=>{let u=setTimeout(l,Math.min(250*2**c,3e4)*(1-Math.random()/2));r=()=>l(
clearTimeout(u))})}async function a(c){await c;for(let l=0;!n;){if(await i(l),n)return;let u=await s().catch(()=>{});o("");
let d=Date.now();await u?.closed,l=Date.now()-d<1e3?l+1:0}}return a((await s()).closed),()=>{n=!0,r()}}var Nq=ua,NT=3e4,IT="application/vnd.holdfast+json",Zl="Check that the binding's class_name is the LocksObject class fro\
m holdfast/durable-object";function Iq(t,e={}){if(typeof t?.idFromName!="function")throw new TypeError(`durableObject():\
 the Durable Object binding is missing. ${Yl}`);$e("durableObject",e,{locationHint:!0,wakeups:!0});let{locationHint:n,wakeups:r=!0}=e;
async function o(a,c,l){let d=await t.get(t.idFromName(a),n?{locationHint:n}:void 0).fetch(`http://holdfast/${c}`,l).catch(
y=>{if(/does not export a fetch/.test(y.message))throw ae(y.message,Zl);if(Eo(y))throw new b(y.message,{hint:Zl});return zl(
y)});if(d.status===404||d.status===405)throw ae(`HTTP ${d.status}`,Zl);if(d.status===200||d.status===101)return d;d.status!==
400&&zl(new Error(await d.text?.()||`HTTP ${d.status}`));let{error:m,hint:f,kind:h}=await d.json();throw new b(m,{definitive:!0,
hint:f,kind:h})}async function s(a,c,l){let u=JSON.stringify([c,l]),d={"content-type":IT};return(await o(c[0],a,{method:"\
POST",headers:d,body:u})).json()}let i={server:"The Durable Object",redisErrors:!1,set:(a,c,{px:l})=>s("set/1",[a],[c,`${l}`]),
async eval(a,c,l){let u=ey(a);if(u)return s(u,c,l);throw c.length?oy("ERR a Durable Object can only run holdfast's own s\
cripts",Ae):oy("each lock has its own Durable Object, so locks cannot be listed","Keep track of your lock names yourself")}};
return r&&(i.wakeups={interval:NT,independent:!0,listen:(a,c,l="")=>ry(c,async(u,d)=>{let m=`listen/1?channel=${encodeURIComponent(
a)}`,f=(await o(l,m,{headers:{upgrade:"websocket"}})).webSocket;return f.accept(),f.addEventListener("message",({data:h})=>u(
h)),d.aborted&&f.close(),d.addEventListener("abort",()=>f.close()),{closed:new Promise(h=>f.addEventListener("close",()=>h()))}})}),
Ir(i,{shouldResend:zp})}var oy=(t,e)=>new b(t,{definitive:!0,hint:e});var Hr="open a separate file for the locks with node:sqlite or better-sqlite3, because two libraries can corrupt a share\
d one",ce={login:"Check the username and password",otherTable:'Another table has this name. Choose a different one with \
the "table" option',closed:"Close the locks before closing their client",connections:"Close some connections or raise th\
e connection limit",quotas:"Check the quotas of your plan"},On=t=>`Check that this is a supported version of ${t}, and t\
hat the lock table is unaltered`,da=[[/Too many (API requests|subrequests)/i,'Increase "ttl" for a long job, decrease "w\
ait", or raise the subrequest limit of this Worker'],[/exceeded the .*quota/,ce.quotas,"permanent"],[/HTTP (error! )?status:? 40[13]/,
"Check the token","permanent"],[/HTTP (error! )?status:? 404/,"Check the URL","transient"]];function v(t){let{code:e="",
originalCode:n,errno:r,cause:o,meta:s}=Object(t),i=s?.driverAdapterError??s??o;return i&&v(i)||`${n??(e==="ERR_POSTGRES_\
SERVER_ERROR"?r:e)}`}var Jt=(t,e=v(t))=>`${e} ${A(t)}`;function Ur(t,e,n=Jt(t)){let[,r,o]=e.find(([s])=>s.test(n))??[];return r?
o==="permanent"?ae(A(t),r):new b(A(t),o==="transient"?{hint:r,definitive:!1}:{hint:r,kind:o,definitive:!0}):t}var ma="omitted",sy="0123456789abcdef";function Wr(t){let e=new TextEncoder().encode(t),n=new Uint8Array(e.length*2);for(let r=0;r<
e.length;r++){let o=e[r];n[2*r]=sy.charCodeAt(o>>4),n[2*r+1]=sy.charCodeAt(o&15)}return new TextDecoder().decode(n)}var fa=t=>t.
map(e=>JSON.stringify(e)).join(", ");var DT=10,iy="a transaction is open on this connection",ay="Give the locks a connection of their own",eu=()=>x(iy,ay);function Oe(t){
return(...e)=>e.every(n=>typeof Object(t)[n]=="function")}function ha(t){return Oe(t)("prepare","transaction","runtime")}
function xt(t,e){let n=()=>t.open!==!1&&(t.isTransaction||t.inTransaction||/[TE]/.test(t.getTransactionStatus?.()??""));
return async(r,o)=>{if(n())throw eu();let s=e(r,o);if(!Object(s).then)return s;let i=await s;if(n())throw new b(iy,{hint:ay});
return i}}function Wo(t,e){let n=[],r=0;return async(o,s)=>{++r>t&&await new Promise(i=>n.push(i));try{return await e(o,
s)}finally{r--,n.shift()?.()}}}var pa=t=>Wo(1,t);function ya(t){let e=performance.now();return async(n,r)=>(performance.
now()-e>DT&&(await Qt(),e=performance.now()),t(n,r))}var ly="this user SELECT, INSERT, UPDATE and DELETE on the lock table",uy=/^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|OPEN_AS_READONLY|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) |\(errno: 165 /,
MT=/^HANDSHAKE_SSL_ERROR .*(self.signed|unable to (verify|get)|certificate has expired|does not match certificate)/,$T='\
Set "ssl" in the pool, because mysql2 ignores "ssl-mode" in a URL',FT=/^ER_(LOCK_DEADLOCK|CHECKREAD|TRANSACTION_ROLLBACK_DURING_COMMIT)$/,
qT=/^ER_ERROR_DURING_COMMIT \D*149\b/,HT=[[/account is locked/i,"Unlock the account"],[/^ER_HOST_NOT_PRIVILEGED/,"Create\
 this user for the host that it connects from"],[/^ER_MUST_CHANGE_PASSWORD/,"Change this user's password, which has expi\
red"],[/^ER_ACCESS_DENIED/,`${ce.login}, and set "ssl" in the pool if the server requires TLS`],[/^(PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED|ER_SECURE_TRANSPORT_REQUIRED) /,
$T],[/^HANDSHAKE_NO_SSL_SUPPORT /,'Enable TLS on the server, or remove "ssl" from the pool'],[MT,`Check the server's TLS\
 certificate. To trust its CA, set "ssl.ca" in the pool`],[/^HANDSHAKE_SSL_ERROR .*(unsupported protocol|protocol version)/,
"Use a TLS version that the server supports"],[/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/,"Check the pool's database nam\
e, and that this user may access it"],[/^ER_(TABLE|COLUMN)ACCESS_DENIED/,`Grant ${ly}`],[/^ER_BAD_FIELD/,ce.otherTable],
[/Pool is closed/,ce.closed],[uy,"Connect to the primary, in a session that is not read-only","transient"],[/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/,
ce.connections,"transient"],[/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /,On("MySQL or MariaDB"),"permanent"]],
tu=t=>uy.test(Jt(t)),cy=t=>v(t)==="ER_TABLEACCESS_DENIED_ERROR";function UT(t){if(Ze(t).kind==="too-large")return!0;let{
sqlState:e="08"}=Object(t);return!/^(08|70)/.test(e)&&/^ER_(?!ERROR_DURING_COMMIT)/.test(v(t))}var dy={isRejection:UT,isBusy:t=>FT.
test(v(t))||qT.test(Jt(t)),isMissing:t=>v(t)==="ER_NO_SUCH_TABLE",isWriteRefused:t=>cy(t)||tu(t),creationRefusal(t,e){let n=`\
Create the lock table as a user that has permission:

${e}
Then grant ${ly}`;return cy(t)?x(A(t),n):void 0},explain:t=>Ur(t,HT)};var WT=1e4,jT=16e3,my={inTransaction:1,autocommit:2},BT="DO CAST(IF(@@autocommit, '1', 'autocommit is off') AS SIGNED)",
fy="Give the locks a pool of their own",GT=`with "SET autocommit = 1" on each connection (in its "connection" event) and\
 without "resetOnRelease". Do not turn autocommit on for the server or the application's pool, because ROLLBACK would th\
en no longer undo writes made without BEGIN`;function py(t){let e=new WeakMap,n=async(s,i)=>{let a=await t.checkOut();try{
a.isUntouched||await QT(a);let c=VT(s,i),l=e.get(a.connection)??jT;c.length>l&&e.set(a.connection,await YT(a,c));let u=XT(
await nu(a,c));return a.release({isClean:!0}),u}catch(c){if(KT(c)?a.replace():a.release({isClean:!1}),v(c)==="ER_DUP_ENT\
RY")return[];throw c}},{database:r,connections:o}=t;return{dialect:"mysql",database:r,query:Wo(o,n),sharesProcess:!0,connections:o}}
function KT(t){if(t instanceof b)return!1;let{sqlState:e="08"}=Object(t);return e.startsWith("08")||tu(t)||v(t)==="ER_MU\
ST_CHANGE_PASSWORD"}function VT(t,[...e]){return t.replace(/`[^`]*`|\?/g,n=>n==="?"?`x'${Wr(e.shift())}'`:n)}function nu(t,e){
return K(t.send(e),WT).catch(n=>{let{message:r,code:o,sqlState:s}=n;throw Object.assign(new Error(r.replace(/ near '.*/s,
"")),{code:o,sqlState:s})})}async function QT(t){let e=await nu(t,BT),{serverStatus:n=0,warningStatus:r=0}=e??{};if(r>0||
!(n&my.autocommit))throw x("autocommit is off on this connection",`${fy}, ${GT}`);if(n&my.inTransaction)throw x("a conne\
ction was returned to the pool with an open transaction",fy)}async function YT(t,e){let[{size:n}]=await nu(t,"SELECT @@m\
ax_allowed_packet AS size LIMIT 1"),r=Number(n)-256;if(e.length<=r)return r;throw new b(`the row of this lock is too lar\
ge for max_allowed_packet (${n} bytes)`,{hint:"Use a smaller result, or raise max_allowed_packet to more than twice its \
size",kind:"too-large",definitive:!0})}var hy=t=>t!=="0"&&t!=="OFF";function XT(t){if(!Array.isArray(t))return Array.from(
{length:t.affectedRows},()=>({outcome:"written"}));let{read_only:e="0",innodb_read_only:n="0"}=t[0]??{};if(hy(e)||hy(n))
throw Object.assign(new Error("the server is read-only"),{code:"ER_READ_ONLY_MODE"});return t}var ga=class{#e;#t=new WeakMap;constructor(e){this.#e=Symbol.for(`${e}.${q}`)}getOrCreate(e,n){let r=this.#t.get(e);if(r)
return r;let o=Object.getOwnPropertyDescriptor(e,this.#e)?.value;if(o?.owner===e)return o.state;let s=n();return this.#t.
set(e,s),this.#n({owner:e,state:s}),s}#n(e){try{Object.defineProperty(e.owner,this.#e,{value:e,configurable:!0})}catch{}}};var zT={rowsAsArray:!1,nestTables:!1,typeCast:t=>new TextDecoder("utf-8",{ignoreBOM:!0}).decode(t.buffer()??void 0)},JT=151,
ZT=new ga("holdfast.mysql2Driver");function yy(t){let e=[t,Object(t).pool].find(n=>Oe(n)("getConnection","promise","esca\
peId"));if(e)return ZT.getOrCreate(e,()=>new ru(e))}var ru=class{database;connections;#e;#t;#n=new WeakSet;#r;#o=new WeakSet;#s=0;constructor(e){
let{connectionConfig:n,connectionLimit:r}=e.config,o=r>0&&r<1/0;this.database=n.database,this.connections=r||10,this.#e=
e,this.#t=o?r:JT,e.on("connection",s=>this.#o.add(s)),e.on("release",s=>{s===this.#r?this.#n.add(s):this.#n.delete(s)}),
e.on("enqueue",()=>{this.#n=new WeakSet})}checkOut(){return new Promise((e,n)=>{this.#e.getConnection((r,o)=>{if(r)return n(
r);if(!this.#c(o))return e(this.#i(o));this.#a(o),e(this.checkOut())})})}#i(e){return{connection:e,isUntouched:this.#n.delete(
e),send:n=>new Promise((r,o)=>{e.query({sql:n,...zT},(s,i)=>s?o(s):r(i))}),release:n=>this.#l(e,n),replace:()=>this.#a(e)}}#a(e){
!this.#c(e)&&(this.#o=new WeakSet,this.#s=this.#t),this.#s--,e.destroy(),e.stream?.destroy()}#c(e){return this.#s>0&&!this.#o.
has(e)}#l(e,{isClean:n}){n&&(this.#r=e),e.release(),this.#r=void 0}};function Br(t){return new b(`the client returned ${t} in an unexpected format`,{hint:"Give the locks a client that does \
not transform its results",retryAfter:1/0})}function xn(t){if(!Array.isArray(t))throw Br("a result");return t}function ot(t,...e){
let n=Object(t),r=e.map(o=>Object.hasOwn(n,o)?o:Object.keys(n).find(s=>s.toLowerCase()===o));if(r.every(o=>o!==void 0))return r.
map(o=>n[o]);if(Array.isArray(t)&&t.length>=e.length)return t.slice(0,e.length);throw Br("a row")}function jr(t){if(typeof t==
"object"||!/^-?\d+$/.test(String(t)))throw Br("a number");return Number(t)}function eO(t){let e=n=>Array.isArray(n)&&typeof n[0]==
"string"&&Number.isFinite(n[1]);try{let n=typeof t=="string"&&t.startsWith("{")&&JSON.parse(t);if(n&&Object.values(n).every(
e))return n}catch{}throw Br("the state of a lock")}function jo(t){let[e,n,r,o,s,i]=ot(t,"time","version","revision","fen\
ce","state","applied");return{time:jr(e),version:jr(n),reservedAt:jr(r),fence:jr(o),lives:Number(t.lives),state:eO(s),isApplied:jr(
i)===1}}function ou(t,e){if(t.length!==e)throw Br("a row");return t}function gy(t,e){let n=r=>jr(ot(r,"place")[0]);return ou(
t,e).toSorted((r,o)=>n(r)-n(o)).map(r=>ot(r,"state")[0]===ma?void 0:jo(r))}function su(t){if(t===void 0)return"conflict";
let[e]=ot(t,"outcome");if(e==="guarded")return"blocked";if(e==="written"||e==="conflict")return e;throw Br("the outcome \
of a write")}var by="this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table",wy="Check the database n\
ame and the pooler's settings",tO=[[/^28\w+ .*pg_hba/,"Enable TLS in the client if the server requires it, or check the \
username and pg_hba.conf"],[/^28\w+ |SASL/,ce.login],[/^3D000/,"Check the database name"],[/^42501 .*row-level/,"Create \
a policy that gives only this role access to every row of the lock table"],[/^42501 .*permission denied for database/,"G\
rant this role CONNECT on the database"],[/^42501/,`Grant ${by}`],[/^42703/,ce.otherTable],[/^22P05/,"Use only character\
s from the database's encoding in lock names"],[/^HF005/,"Connect only to the coordinator"],[/^54000/,Lr,"too-large"],[/after calling end|^CONNECTION_ENDED/,
ce.closed],[/^25006/,"Connect to the primary, because a replica cannot grant locks","transient"],[/^53300/,ce.connections,
"transient"],[/^08P01 no such database/,wy,"permanent"],[/^08P01 (no such user|.*authentication failed)/i,ce.login,"perm\
anent"],[/^08P01 SSL required/,"Enable TLS in the client","permanent"],[/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/,
"Check the connection parameters","permanent"],...da,[/^08P01 bouncer config error/,wy,"transient"],[/tenant.*user.*not found/i,
ce.login,"transient"],[/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/,"Try again later","transient"],
[/^(0A|2[23]|3F|42|54)\w{3} /,On("PostgreSQL"),"permanent"]],nO={HF003:"on each subscriber first, and then here",42501:"\
as a role that has permission"},iu=t=>/^(?!08|58000)\d\w{4}$/.test(v(t)),Ey={isRejection:t=>iu(t)&&!v(t).startsWith("57P"),
isBusy:t=>/^(40001|40P01)$/.test(v(t)),isMissing:t=>/^(42P01|3F000)$/.test(v(t)),isWriteRefused:t=>/^(25006|42501)$/.test(
v(t)),isCreatedByAnother:t=>/^(23505|42P06|42P07|42710)$/.test(v(t)),creationRefusal(t,e){let n=nO[v(t)];if(n)return x(A(
t),`Create the lock table ${n}:

${e}
Then grant ${by}`)},explain:t=>Ur(t,tO)};function ky(t){try{return/^(25P03|CONNECTION_CLOSED|DRIVER\.NOT_CONNECTED) |is not queryable/.
test(Jt(t))}catch{return!1}}var rO=`SELECT query AS text, (extract(epoch FROM now() - query_start) * 1000)::text AS age,
  coalesce(wait_event, 'CPU') AS event
FROM pg_stat_activity
WHERE datname = current_database() AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'`,oO=80,sO=1e3,iO=1e3,
aO=/^(42|0A)/;function cO(t,e){return iu(t)?!1:oe(t)?e>=iO:!0}var wa=class{#e;#t=new Map;query;constructor(e,n){this.#e=
e,this.query=Wo(n,(r,o)=>this.#n(r,o))}async#n(e,n){let[r]=n;this.#t.size&&(await this.#r(),this.#o(r));let o=performance.
now();try{return await this.#e(e,n)}catch(s){let i=performance.now();throw cO(s,i-o)&&this.#t.set({text:e,key:r,sentAt:o,
failedAt:i},""),s}}async#r(){let e=[...this.#t.keys()],n=performance.now(),r=await this.#e(rO,[]).catch(s=>aO.test(v(s))?
[]:Promise.reject(s)),o=xn(r).map(s=>ot(s,"text","age","event").map(String));for(let s of e){let[i,a]=[n-s.failedAt,performance.
now()-s.sentAt+sO],c=s.text.slice(0,oO),[,,l]=o.find(([u="",d])=>u.includes(c)&&Number(d)>=i&&Number(d)<=a)??[];l?this.#t.
set(s,l):this.#t.delete(s)}}#o(e){let n=new Set([...this.#t.keys()].map(o=>o.key));if(n.size<2&&!n.has(e))return;let r=[
...this.#t.values()].find(Boolean)??"unknown";throw new b(`earlier statements timed out and are still running (wait even\
t: ${r})`,{hint:"Check the database's synchronous standbys and disk, and look for a transaction that has locked the lock\
 table"})}};var ba=Symbol.for("holdfast.ignoresErrors"),lO=Object.assign(()=>{},{[ba]:!0});function An(t){let e=Oe(t);if(!e("off"))return;
let n=t,o=(e("listeners")?n.listeners("error"):[]).find(s=>ba in s)??lO;n.off("error",o).on("error",o)}function Ry(t){if(ba in
t.emit)return;let e=t.emit.bind(t);function n(r,...o){try{return e(r,...o)}catch(s){if(!["error","errorMessage","end"].includes(
r))throw s;return!0}}t.emit=Object.assign(n,{[ba]:!0})}var au="holdfast:echo",uO=1500,dO=6e5,Ea="LISTEN receives no notifications on this connection",mO="Behind a transaction \
pooler, pass { wakeups: false } or connect the locks directly to PostgreSQL";function Sy(t,e){return Oy(t,e,({onMessage:n,
onEnded:r})=>{let o=new t.Client(t.options);o.on("notification",({channel:a,payload:c})=>n(a,c)),o.on("error",r),o.on("e\
nd",()=>r(new Error("the connection was closed")));let s=o.connect().then(()=>o.unref?.()),i=a=>c=>(s=s.then(()=>o.query(
`${a} "${c.replaceAll('"','""')}"`)),s);return{opened:s,subscribe:i("LISTEN"),unsubscribe:i("UNLISTEN"),close:()=>{o.end().
catch(()=>{})}}})}function Ty(t,e){return Oy(t,e,({onMessage:n})=>{let r=new Map;async function o(s){let i=r.get(s);r.delete(
s),await(await i)?.unlisten()}return{opened:Promise.resolve(),subscribe(s){let i=!1;function a(){i&&n(s,""),i=!0}let c=t.
listen(s,l=>n(s,l),a);return r.set(s,c),c},unsubscribe:o,close:()=>{Promise.allSettled([...r.keys()].map(o))}}})}function Oy(t,e,n){
let r=0;return Gi(t,({onMessage:s,onEnded:i})=>{if(Date.now()<r)throw new Error(Ea);let a=()=>{},c=new Promise(d=>{a=d}),
l=n({onEnded:i,onMessage(d,m){d!==au?s(d,m):m&&a()}});async function u(){await l.opened,await l.subscribe(au),await e(`N\
OTIFY "${au}", 'echo'`,[]),await K(c,uO).catch(()=>{throw r=Date.now()+dO,new Error(Ea)})}return{...l,opened:u(),close(){
a(),l.close()}}},{isRefusal:s=>s===Ea,hintFor:s=>s===Ea?mO:"Check that PostgreSQL accepts another connection from this h\
ost"})}var xy=1e4,fO='Check that the database is running, and give the pool "pgOptions" from holdfast/database. Without their "\
connectionTimeoutMillis", it can stay stuck after a failover',hO=/26000|42P05|0A000/,Ay=t=>Object(t).rows??t;function vy(t){
An(t);let e=new Map,n=t.options?.query_timeout??xy,r=async(a,c)=>{if(e&&!e.has(a)){let l=[...a].reduce((u,d)=>(u*31+d.charCodeAt(
0))%281474976710656,0);e.set(a,`holdfast_${l.toString(36)}`)}try{return(await t.query({name:e?.get(a),text:a,values:c,query_timeout:n})).
rows}catch(l){if(!hO.test(v(l)))throw l;return e=void 0,(await t.query({text:a,values:c,query_timeout:n})).rows}},o=t.options?.
max,{query:s}=new wa(r,o??1/0),i=t.options?.connectionTimeoutMillis?void 0:fO;return{dialect:"postgres",query:s,sharesProcess:!0,
connections:o,advice:i,wakeups:Sy(t,s)}}function _y(t){return{dialect:"postgres",query:pa(ka(t).query),sharesProcess:!0}}
function Cy(t){let e=async(r,o)=>{try{return await t.unsafe(r,o,{prepare:o.length>0})}catch(s){throw oe(s)&&await new Promise(
i=>setTimeout(i,1)),s}},n=t.listen&&Ty(t,e);return{dialect:"postgres",query:e,sharesProcess:!0,connections:t.options?.max,
wakeups:n}}function Ly(t){return{dialect:"postgres",query:(n,r)=>Io(xy,o=>t.query($o(n),r,{fetchOptions:{...Vi(),signal:o}}).
then(Ay))}}function Py(t){return{dialect:"postgres",query:ya(ka(t).query)}}function Ny(t){let e="createQueryRunner"in t?
t:t.manager?.dataSource;if(!e)throw new TypeError("database() needs TypeORM's DataSource, or a repository of TypeORM 1 o\
r later.");if(!/postgres/.test(e.options.type))throw new TypeError(`database() supports TypeORM only with PostgreSQL. Fo\
r SQLite, ${Hr}.`);return{dialect:"postgres",query:async(r,o)=>{let s=e.createQueryRunner();return s.query(r,o).finally(
()=>s.release())},sharesProcess:!0,connections:e.options.poolSize??10}}function ka(t){return An(t),{dialect:"postgres",query:xt(
t,async(n,r)=>Ay(await t.query(n,r)))}}var At={time:0,version:0,reservedAt:0,fence:0,state:{}},vt=36e5,cu=({reservedAt:t})=>Math.abs(t),Iy=({reservedAt:t})=>t<
0;function Dy(t){if(t.reservedAt===0)return!1;let e=t.time/1e3-cu(t);return Math.abs(e)<1e3}var Gr="holdfast_locks",My="holdfast.locks";var pO={1:"SQLITE_ERROR",11:"SQLITE_CORRUPT",13:"SQLITE_FULL",19:"SQLITE_CONSTRAINT",20:"SQLITE_MISMATCH",23:"SQLITE_AUT\
H"},$y=/SQLITE_BUSY|database (table )?is locked/,yO=/\bSQLITE_(ERROR|CONSTRAINT)|TOOBIG|too big|no such table/,gO=[[/file is not a database/,
"Check the database name"],[/no such column/,ce.otherTable],[/TOOBIG|too big/,Lr,"too-large"],[/readonly database/,"Open\
 the file for writing"],[/database (connection )?is not open|CLIENT_CLOSED|Client is closed/,ce.closed],[$y,"Another con\
nection is writing to this file. Keep its transactions short","transient"],[/D1 DB is overloaded/,"Send fewer queries to\
 this database","transient"],[/free tier daily/,"Wait until midnight UTC or upgrade to the paid plan","permanent"],[Cr.pattern,
Cr.hint,"permanent"],[/maximum (DB size|account storage)|\bSQLITE_FULL/,"Delete some data or raise the storage limit","p\
ermanent"],...da,[/^BLOCKED /,ce.quotas,"transient"],[/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/,
On("SQLite"),"permanent"],[/\bSQLITE_ERROR\b/,On("SQLite"),"transient"],[/\bSQLITE_CORRUPT/,"If this persists, keep a co\
py of the database files, because a restore discards newer writes. Then restore a backup","transient"]],Ra=t=>Jt(t,pO[Object(
t).errcode%256]),Bo={isBusy:t=>$y.test(Ra(t)),isRejection:t=>Bo.isBusy(t)||yO.test(Ra(t)),isMissing:t=>/no such table/.test(
Ra(t)),explain:t=>Ur(t,gO,Ra(t))};var Go="CAST((julianday('now') - 2440587.5) * 86400000 + 0.5 AS integer)",Ko=t=>`CAST(x'${Wr(t)}' AS text)`,Zt="version,\
 revision, fence, expires, lives, state",lu="RETURNING 'written' AS outcome";function Fy(t=Gr){if(!/^[a-z_][a-z\d_]*$/.test(
t))throw new TypeError(`database(): table may only contain lowercase letters, digits and _, but got ${Zn(t)}.`);let e=`"${t}\
"`,n=[`CREATE TABLE IF NOT EXISTS ${e} (
  key text PRIMARY KEY,
  version integer NOT NULL CONSTRAINT "this lease is not the last one of its lock" CHECK (
    version > 0
  ),
  revision integer NOT NULL,
  fence integer NOT NULL,
  expires integer NOT NULL,
  lives integer NOT NULL,
  state text NOT NULL
)`,`CREATE INDEX IF NOT EXISTS "${t}_lives" ON ${e} (lives)`],r=`INSERT INTO ${e} (${Zt}, key) VALUES (?, 0, ?, ?, ?, ?,\
 ?) ON CONFLICT DO NOTHING ${lu}`,o=l=>`UPDATE ${e} SET ${l} WHERE key = ? AND version = ? AND revision = ? ${lu}`,s=o(`\
(${Zt}) = (?, 0, ?, ?, ?, ?)`),i=o("(version, revision, fence, expires, state) = (?, 0, ?, ?, ?)"),a=l=>`CAST(CAST(coale\
sce(${l}, 0) AS integer) AS text) AS ${l}`,c=`CAST(${Go} * 1000 AS text) AS time, ${a("version")}, ${a("revision")},
  ${a("fence")}, coalesce(state, '{}') AS state, 0 AS applied, ${a("lives")}`;return{errors:Bo,schema:`${n.join(`;
`)};
`,createSql:n,readSql:`SELECT ${c} FROM (SELECT 1) LEFT JOIN ${e} ON key = ?`,onPrimary:l=>l,reserve:l=>{let[u,d]=l==="p\
reempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${e} SET revision = ${u}${Go}
WHERE key = ? AND (abs(${Go} - abs(revision)) >= ${1e3} ${d}) RETURNING ${c}`},write:(l,{from:u,version:d,fence:m,expires:f,
lives:h,state:y})=>{let p=!!u.version&&u.lives===h,g=[d,m,f,...p?[]:[h],JSON.stringify(y),l].map(String);return u.version?
[p?i:s,[...g,`${u.version}`,`${u.reservedAt}`]]:[r,g]},writeTogether:l=>({statement:wO(e,l),outcomes:1}),listSql:`SELECT\
 key FROM ${e} WHERE instr(key, ?) = 1 AND expires >= ${Go}`,sweepSql:`DELETE FROM ${e} WHERE key IN (SELECT key FROM ${e}\
 WHERE lives < ${Go} LIMIT 100)`,guard:({keys:l,fence:u})=>`INSERT INTO ${e} (key, ${Zt})
SELECT '', 0, 0, 0, 0, 0, '' FROM (SELECT 1 UNION ALL SELECT 2) WHERE ${l.length} >
(SELECT count(*) FROM ${e} WHERE key IN (${l.map(Ko).join(", ")}) AND fence = ${u})`}}function wO(t,e){let n=e.map(({change:{
from:o,version:s,fence:i,expires:a,lives:c}})=>`(?, ${s}, 0, ${i}, ${a}, ${c}, ?, ${o.version}, ${o.reservedAt})`);return[
`INSERT INTO ${t} (key, ${Zt})
WITH "new rows" (key, ${Zt}, from_version, from_revision) AS (VALUES ${n.join(", ")})
SELECT key, ${Zt} FROM "new rows" WHERE ${e.length} = (
  SELECT count(DISTINCT rtrim(lower(wanted.key))) FROM "new rows" AS wanted
  LEFT JOIN ${t} AS stored ON stored.key = wanted.key
  WHERE coalesce(stored.version, 0) = from_version AND coalesce(stored.revision, 0) = from_revision
) ON CONFLICT (key) DO UPDATE SET (${Zt}) = (${Zt.replace(/\w+/g,"excluded.$&")}) ${lu}`,e.flatMap(({key:o,change:s})=>[
o,JSON.stringify(s.state)])]}var Vo=t=>t.startsWith("SELECT"),Vr=t=>({dialect:"sqlite",query:ya(t),sharesProcess:!0});function Sa(t,e){let n=t.prepare(
e);if(!Object(n).then)return n;throw Promise.resolve(n).catch(()=>{}),x("this client prepares statements asynchronously",
`For libSQL, use @libsql/client. Otherwise, ${Hr}`)}var Ta=(t,[...e])=>t.replace(/\?/g,()=>Ko(e.shift()));async function Oa(t,e){
return await uu(t,e,"changes() > 0")?[{outcome:"written"}]:[]}async function uu(t,e,n){try{return await t(`${e}; SELECT \
abs((1 << 63) + (${n}))`),!0}catch(r){if(/integer overflow/.test(`${r}`))return!1;throw r}}function qy(t){return{dialect:"sqlite",query:async(n,r)=>{try{return await t($o(n),r)}catch(o){if(oe(o)||S(o).situation===
"rate-limited")throw o;return t($o(n),r)}}}}function bO(t){try{t.finalize?.()}catch{}}function Hy(t){let e="unsafeHandle"in
t;return Vr(xt(t,(n,r)=>{let o=Sa(t,n);try{return r.length?o.all(...r):[o.run()]}catch(s){throw e&&bO(o),s}}))}function Uy(t){
return Vr(xt(t,(e,n)=>t.all(e,n)))}function Wy(t){let e=qy((n,r)=>t.all(n,r));return{...e,query:xt(t,e.query)}}function jy(t){
return qy(async(e,n)=>(await t.execute({sql:e,args:n})).rows)}function du(t){let e=(n,r)=>t.prepare(n).bind(...r);return{
dialect:"sqlite",isBinding:!0,query:async(n,r)=>(await e(n,r).all()).results}}function By(t){let{query:e}=du(t);async function n(r,o){
let[s]=/"\w+"/.exec(r)??[],i=[t.prepare(`DELETE FROM ${s} WHERE 0`),t.prepare(r).bind(...o)];return(await t.batch(i))[1]?.
results}return{dialect:"sqlite",isBinding:!0,query:(r,o)=>(Vo(r)?n:e)(r,o)}}function Gy(t){async function e(n){try{return await t.
unsafe(`BEGIN; COMMIT; ${n}`)}catch(r){throw/within a transaction/.test(`${r}`)?eu():r}}return Vr(async(n,r)=>Vo(n)?(await e(
"SELECT 1"),t.unsafe(n,r)):Oa(e,Ta(n,r)))}var Ky="SELECT count(*) FROM sqlite_master";function Vy(t){async function e(n,r){await t.executeMultiple(Ky);try{return(await t.
execute({sql:n,args:r})).rows}catch(o){throw Bo.isBusy(o)&&await t.reconnect?.(),o}}return Yy(t,e,n=>t.executeMultiple(n))}
function Qy(t){function e(o){if(!t.open)throw new Error("the database is not open");try{return o()}finally{t.inTransaction&&
t.exec("ROLLBACK")}}let n=xt(t,(o,s)=>e(()=>{let i=Sa(t,o);return t.exec(`BEGIN; ${Ky}`),i.all(...s)})),r=xt(t,o=>e(()=>t.
exec(o)));return Yy(t,n,o=>r(o,[]))}function Yy(t,e,n){let r;return Vr(pa(async(o,s)=>(r??=await EO(t,e,n),Vo(o)?(r&&await t.
sync?.(),e(o,s)):Oa(n,`BEGIN IMMEDIATE; ${Ta(o,s)}; COMMIT`))))}async function EO(t,e,n){try{if(!t.sync)return!1;await t.
sync()}catch(s){if(/sync.{0,4}not.?supported/i.test(`${s}`))return!1;throw s}let r="SELECT file FROM pragma_database_lis\
t WHERE name = 'main'",[o]=await e(r,[]);if(await uu(n,"BEGIN IMMEDIATE; COMMIT",`(${r}) <> ${Ko(o.file)}`))return!0;throw x(
"this embedded replica is in offline mode, so it writes to its own copy",'Give the locks a client for the primary: creat\
eClient({ url: "libsql://\u2026" })')}var Xy="createPool({ ...mysql2Options, uri }) from mysql2",Qo=`Give the locks a client of their own, such as new Pool({ \
...pgOptions, connectionString }) from pg, or ${Xy}`,kO=`supports MySQL only through a mysql2 pool. Pass ${Xy}, or Drizz\
le's db.$client if it is one`,RO=[{name:"libsql",has:["prepare","syncUntil"],adapt:Qy},{name:"@libsql/client",has:["exec\
ute","batch"],adapt:OO},{name:"Turso file",has:["prepare","all","batch"],lacks:["reconnect"],adapt:Uy},{name:"Turso remo\
te",has:["prepare","all","batch","reconnect"],adapt:Wy},{name:"D1",has:["prepare","batch"],lacks:["all","pragma","getBoo\
kmark"],adapt:du},{name:"D1 session",has:["prepare","batch","getBookmark"],adapt:By},{name:"postgres.js or Bun.SQL",has:[
"begin","unsafe"],adapt:xO},{name:"TypeORM",has:["query","createQueryBuilder"],adapt:Ny},{name:"pg pool",has:["query","C\
lient"],adapt:vy},{name:"pg client",has:["query","escapeLiteral"],adapt:_y},{name:"Neon over HTTP",has:["query","unsafe",
"transaction"],adapt:Ly},{name:"PGlite",has:["query","execProtocol"],adapt:Py}];function zy(t){let e=yy(t);if(e)return py(
e);let n=AO(t);if(n)throw new TypeError(`database() ${n}.`);let[r]=SO(t);return r?r.adapt(t):TO(t)}function SO(t){let e=Oe(
t);return RO.filter(({has:n,lacks:r=[]})=>e(...n)&&!r.some(o=>e(o)))}function TO(t){let e=Oe(t);if(e("prepare"))return Hy(
t);if(e("query"))return ka(t);throw new TypeError(`database() expects a supported PostgreSQL, MySQL or SQLite client. ${Qo}\
.`)}function OO(t){return t.protocol==="file"&&!!t.executeMultiple?Vy(t):jy(t)}function xO(t){return t.options?.adapter===
"sqlite"?Gy(t):Cy(t)}function AO(t){let e=Oe(t);if(t===void 0)return"got undefined instead of a client. In a Worker, che\
ck the name of the D1 binding";if(typeof t=="string")return`expects a PostgreSQL, MySQL or SQLite client, not a URL. ${Qo}`;
let{adapter:n,type:r}=Object(Object(t).options);if(e("escapeId")||e("getConnection","of")||/mysql|mariadb/.test(n??r))return kO;
if(e("collection"))return'does not support MongoDB. Use mongodb() from "holdfast/mongodb"';if(e("authenticate"))return`d\
oes not support Sequelize. ${Qo}`;if(e("parallelize")||e("getDatabaseInstance"))return`does not support the sqlite3 pack\
age. Instead, ${Hr}`;if(e("prepare","push","pull"))return"does not support @tursodatabase/sync, which writes to a local \
copy. Use @tursodatabase/serverless";if(e("prepare","pragma","sync")&&!e("syncUntil"))return"does not support this versi\
on of libsql, which can lose a lock once the file has been busy. Upgrade to 0.5 or later";if(e("savepoint")||e("rollback")||
e("release")||e("prepare","all","batch")&&!e("close"))return`does not accept a transaction or a pooled connection. ${Qo}`;
if(e("select")||e("selectFrom")||e("$transaction")||ha(t))return`does not accept a query builder, which is only for stor\
e.transaction(). ${Qo}`}var xe=t=>t.replace(/[%\0]/g,encodeURIComponent),Jy=t=>t.replace(/%(25|00)/g,decodeURIComponent);function mu(t){let e=dm(t);if(typeof t?.release!="function"&&R("lease",t,"a lease from request, acquire or restore"),!e)
throw new w(`This lease was created by another version of holdfast. ${Ae}.`);if(e.context.store.servers)throw new w("A q\
uorum lease cannot be guarded. Acquire the lock in this database alone.",{lockName:t.name});let{keys:n,claim:r,ttl:o}=e.
first,{isShared:s,limit:i}=me(r.token);if(s&&i<1/0)throw new w('A lease with a "limit" cannot be guarded. Acquire the lo\
ck exclusively, or with mode: "shared" and no limit.',{lockName:t.name});let{name:a,names:c=[a],fence:l}=t,u=n.lock.slice(
0,-n.name.length);return{keys:c.map(d=>xe(u+d)).toSorted(),name:a,names:c,fence:l,ttl:o}}var Zy="TIMESTAMPDIFF(MICROSECOND, '1970-01-01', coalesce(UTC_TIMESTAMP(6), NOW()))",Yo=`(${Zy} DIV 1000)`,st="UNHEX(SHA\
2(?, 256))",Xo=(t="")=>`/*M! SET STATEMENT max_statement_time = 5 FOR */ ${t}SELECT /*+ MAX_EXECUTION_TIME(5000) */`,zo="\
LIMIT 4294967295";function xa(t="state"){return`${Zy} AS time, coalesce(version, 0) AS version, coalesce(revision, 0) AS\
 revision,
  coalesce(fence, 0) AS fence, coalesce(${t}, '{}') AS state, 0 AS applied`}var Aa="@@read_only AS read_only, @@innodb_r\
ead_only AS innodb_read_only";var fu="FORCE INDEX (PRIMARY)",eg="FOR UPDATE NOWAIT",vO="/*M! SET STATEMENT sql_safe_updates = 0 FOR */ UPDATE",_O=`IF(\
length(state) > 1000, '${ma}', state)`,tg=t=>`(SELECT ${t.join(" UNION ALL SELECT ")})`;function ng(t,e){let n=tg(e.map(
(s,i)=>`${i} AS place, ${st} AS wanted_id`));return[`${Xo(`WITH wanted AS ${n} `)} ${xa(_O)}, place, ${Aa}
FROM wanted LEFT JOIN ${t} ${fu} ON id = wanted_id ${zo} ${eg}`,e]}function rg(t,e){return e[0]?.change.from.version?LO(
t,e):CO(t,e)}function CO(t,e){let n=e.toSorted((o,s)=>o.key<s.key?-1:1),r=n.map(({change:{version:o,fence:s,expires:i,lives:a}})=>`\
(${st}, ?, ${o}, 0, ${s}, ${i}, ${a}, ?)`);return[`INSERT INTO ${t} (id, name, version, revision, fence, expires, lives,\
 state) VALUES ${r.join(", ")}`,n.flatMap(({key:o,change:s})=>[o,o,JSON.stringify(s.state)])]}function LO(t,e){let n=e.map(
({change:{version:i,fence:a,expires:c,lives:l}})=>`${st} AS new_id, ${i} AS new_version, ${a} AS new_fence, ${c} AS new_\
expires,
  ${l} AS new_lives, ? AS new_state`),r=e.map(({change:{from:i}})=>`id = ${st} AND version = ${i.version} AND revision =\
 ${i.reservedAt}`).join(" OR "),o=`${vO} ${t} ${fu} JOIN ${tg(n)} AS changes ON id = new_id
JOIN (SELECT count(*) AS total FROM ${t} ${fu} WHERE ${r} ${eg}) AS unchanged
SET version = new_version, revision = 0, fence = new_fence, expires = new_expires, lives = new_lives, state = new_state
WHERE total = ${e.length} AND (${r})`,s=e.map(({key:i})=>i);return[o,[...e.flatMap(({key:i,change:a})=>[i,JSON.stringify(
a.state)]),...s,...s]]}var og=t=>`\`${t.replaceAll("`","``")}\``,sg=t=>`CREATE TABLE IF NOT EXISTS ${t} (
  id binary(32) PRIMARY KEY,
  name longblob NOT NULL,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state longblob NOT NULL,
  INDEX (lives)
) ENGINE = InnoDB`;function ig(t=Gr,e){if(!/^([a-z_][a-z\d_]*\.)?[a-z_][a-z\d_]*$/.test(t))throw new TypeError(`database\
(): table must be "table" or "database.table" in lowercase, but got ${Zn(t)}.`);let n=t.split(".").map(og).join("."),r=e&&
!t.includes(".")?`${og(e)}.${n}`:n;return{errors:dy,mustReadFirst:!0,schema:`${sg(n)};
`,createSql:[sg(r)],readSql:`${Xo()} ${xa()}
FROM (SELECT 1) AS one LEFT JOIN ${r} ON id = ${st} ${zo}`,listSql:`SELECT name AS \`key\` FROM ${r} WHERE instr(name, ?\
) = 1 AND expires >= ${Yo} ${zo}`,onPrimary:o=>o.startsWith(Xo())?`${o.replace(`
FROM`,`, ${Aa}
FROM`)} FOR UPDATE`:o,reserve:o=>{let[s,i]=o==="preempting"?["-","OR revision > 0"]:["",""];return`UPDATE ${r} SET revis\
ion = ${s}${Yo}
WHERE id = ${st} AND (abs(${Yo} - abs(revision)) >= ${1e3} ${i})`},write:(o,{from:s,version:i,fence:a,expires:c,lives:l,
state:u})=>{let d=`SET version = ${i}, revision = 0, fence = ${a}, expires = ${c}, lives = ${l}, state = ?`,m=JSON.stringify(
u);if(!s.version)return[`INSERT INTO ${r} ${d}, id = ${st}, name = ?`,[m,o,o]];let f=`version = ${s.version} AND revisio\
n = ${s.reservedAt}`;return[`UPDATE ${r} ${d} WHERE id = ${st} AND ${f}`,[m,o]]},readTogether:o=>ng(r,o),writeTogether:o=>({
statement:rg(r,o),outcomes:o.length}),sweepSql:`DELETE FROM ${r} WHERE lives < ${Yo} ORDER BY lives, id LIMIT 100`,guard({
name:o}){throw new w("Guarded transactions are not supported in MySQL. Compare lease.fence in your own UPDATE instead.",
{lockName:o})}}}var _t="",en="receipts:",PO=(t="")=>zn(t)?"":dt(t),tn=class{queueSlack=100;receiptLists={get:()=>this.#m(en)?.value??"",
set:(e,n)=>this.#f(n)};now;#e;#t;#n;#r;#o;#s;#i=[];#a;#c={};#l=new Map;constructor(e,n,r){this.#e=e,this.#t=n,this.#r=n.
time,this.now=Math.floor(n.time/1e3),this.#n=r??this.now,this.#o=n.fence,this.#s=new Map(Object.entries(n.state));let o=this.#s.
get(ee);if(o){let[s,i]=o;this.#s.set(ee,[s,Math.max(i,this.now)])}}get isChanged(){return this.#p(),!!this.#a}touch(){this.#a!==
"grant"&&(this.#a="durable")}get isHeld(){return!!this.#m(_t)}run(e){let n=this.#d(),r=e(this),o=this.#d(),s=o.fence>n.fence,
i=!!o.holder&&o.holder!==n.holder;return(s||i)&&(this.#a="grant",this.#o=s?o.fence:0),{reply:r}}runUnlessItGrants(e,n={}){
this.#p();let r=this.#u();this.#c=n;let o=this.run(e);if(this.#p(),this.#c={},this.#a!=="grant")return o;r()}#u(){let e=new Map(
this.#s),n=[...this.#i],r=this.#a,o=this.#o;return()=>{this.#s=e,this.#i=n,this.#a=r,this.#o=o}}change(){this.#p();let e=[
...this.#s].filter(([r])=>this.#m(r)),n=e.map(([r,[o,s]])=>s);return{from:this.#t,version:Math.max(this.#t.version+1,this.#r),
fence:this.#o,expires:this.#m(_t)?.expires??0,lives:Math.ceil(Math.max(this.now,...n)/vt)*vt,state:Object.fromEntries(e),
kind:this.#a??"lazy",messages:this.#i}}#d(){return{holder:PO(this.#m(_t)?.value),fence:Number(Y(this.#m(ee)?.value).lastFence)}}#m(e){
let n=this.#c[e]??this.#s.get(e);if(!n)return;let[r,o]=n;return this.now<=o?{value:r,expires:o}:void 0}#f(e){this.#s.delete(
en),this.#s=new Map([[en,[e,this.#n+J]],...this.#s]),this.#a??="lazy"}#h(e){return e?.slice(0,-this.#e.length)??"none"}time(){
return this.#r++}get(e){return this.#m(this.#h(e))?.value}set(e,n,r){if(this.get(e)===n&&this.pttl(e)===r)return;let o=this.#h(
e);this.#s.set(o,[n,this.now+r]),o!==te&&this.touch(),this.#a??="lazy"}getSorted(e){let n=this.#l.get(e)??{value:new Yt(
this.get(e))};return this.#l.set(e,n),n.value}setSorted(e,n,r){this.#l.set(e,{value:n,px:r})}#p(){let e=[...this.#l];this.#l.
clear();for(let[n,{value:r,px:o}]of e)o!==void 0&&this.set(n,JSON.stringify(r),o)}delete(e){this.#l.delete(e),this.#s.delete(
this.#h(e))&&(this.#a??="lazy")}pttl(e){let n=this.#m(this.#h(e));return this.#l.get(e)?.px??(n?n.expires-this.now:-2)}prolong(e,n){
let r=this.get(e);r!==void 0&&n>this.pttl(e)&&this.set(e,r,n)}keys(){return[...this.#s.keys()].filter(e=>this.#m(e)).map(
e=>e+this.#e)}publish(e,n){this.#i.push([e,n]),this.#a??="lazy"}};var ag=t=>`starts_with(${t}, '{"${en}":')`,va=t=>`CASE WHEN ${ag(t)} THEN split_part(split_part(${t}, ']', 1), ',', 2)::\
bigint ELSE 0 END`,hu=t=>`CASE WHEN ${ag(t)} THEN substr(${t}, strpos(${t}, ']') + 1) ELSE ',' || substr(${t}, 2) END`,cg=(t,e)=>`\
CASE WHEN ${va(t)} >= ${e} THEN split_part(${t}, ']', 1) || '],' ELSE '{' END`,pu=t=>`${t} + ${J}`;function lg(t,e,n){let r=`\
CASE WHEN ${va(t)} >= ${n} THEN split_part(${t}, '"', 4) ELSE '' END`,o=`left(${e} || (${n})::text || ${r}, ${ho})`;return`\
format('{"${en}":["%s",%s]', ${o}, ${pu(n)})`}var Jo="(extract(epoch FROM greatest(now(), clock_timestamp())) * 1000000)::bigint",vn="floor(extract(epoch FROM greates\
t(now(), statement_timestamp())) * 1000)::bigint",_n="version, revision, fence, expires, lives, state",Cn=(t,e="false")=>`${t}\
::text AS time, coalesce(version, 0)::text AS version, coalesce(revision, 0)::text AS revision,
  coalesce(fence, 0)::text AS fence, coalesce(state, '{}') AS state, (${e})::int::text AS applied`,Qr=t=>`abs(${t} - abs\
(revision)) < ${1e3}`,Zo="set_config('synchronous_commit', 'off', true)",es="CASE WHEN current_setting('synchronous_comm\
it') = 'off' THEN set_config('synchronous_commit', 'on', true) END",yu=1752132708,NO=t=>`holdfast ${t} `,Ln=({name:t},e)=>`\
hashtextextended('${NO(t)}' || ${e}, 0)`,IO=t=>`\\u${t.charCodeAt(0).toString(16).padStart(4,"0")}`,Yr=t=>JSON.stringify(
t).replace(/[^\0-~].{0,4096}/gs,e=>e.replace(/[^\0-~]/g,IO)),ug="has_table_privilege(to_regclass('pg_catalog.pg_dist_loc\
al_group'), 'SELECT')",dg="EXISTS (SELECT FROM pg_catalog.pg_dist_local_group WHERE groupid <> 0)";var gu=t=>Array.from({length:t},(e,n)=>n+1);function wu(t){return{values:gu(t).map(n=>`$${n}::text`),join:"",columns:"",
order:"",mayWrite:()=>"true"}}function mg(t){let e=gu(t).map(o=>`value_${o}`),r=`unnest(${gu(t).map(o=>`(SELECT $${o}::t\
ext::text[])`).join(", ")}) WITH ORDINALITY AS steps (${e.join(", ")}, place)`;return{values:e,join:`JOIN ${r} ON place \
BETWEEN 1 AND 1000`,columns:"steps.*,",order:"ORDER BY place",mayWrite:o=>`EXISTS (SELECT FROM ${o} AS own WHERE own.key\
 = value_1 FOR NO KEY UPDATE SKIP LOCKED)`}}function fg(t){return e=>{let n=e.map(([,o])=>o),r=n[0].map((o,s)=>DO(n.map(
i=>i[s])));return[t,r]}}function DO(t){return`{${t.map(e=>`"${e.replace(/["\\]/g,"\\$&")}"`).join(",")}}`}var MO=`^,"${ee}":[[]"[0-9]{${_e}}[+][^"]*",[0-9]+]}$`,$O=500,FO=4,bu=t=>`(${t} + ${vt-1}) / ${vt} * ${vt}`,Eu=`(SELECT ${Jo}\
 AS time OFFSET 0)`,qO=5,hg=3;function HO(t,e){let{quotedName:n}=t,[r="",o,s]=e.values,[i,a]=e.values.slice(3).map(c=>`${c}\
::bigint`);return`WITH seen AS (
  SELECT ${e.columns} time, time / 1000 AS now, version, revision, fence, state, entries,
    split_part(coalesce(entries, ''), '"', ${FO}) AS record
  FROM ${Eu} AS clock ${e.join} LEFT JOIN ${n} AS stored ON key = ${r},
    LATERAL (SELECT ${hu("state")} AS entries) AS parts),
acquired AS (
  INSERT INTO ${n} AS stored (key, ${_n})
  SELECT ${r}, time, 0, time, now + ${i}, ${bu(`greatest(now + ${a}, ${va("state")})`)},
    ${cg("state","now")} || format('"${ee}":["%s+%s%s",%s],"":[%s,%s]}',
      time, ${s}, translate(substr(record, ${_e+1}, ${Ce}), '+', '.'), now + ${a},
      ${o}, now + ${i})
  FROM seen
  WHERE CASE
    WHEN ${Qr("now")} OR left(entries, ${$O}) !~ '${MO}' THEN false
    WHEN time <= greatest(version, ('0' || left(record, ${_e}))::bigint) THEN false
    WHEN strpos(record, ${s}) > 0 THEN false
    WHEN version IS NOT NULL AND NOT ${e.mayWrite(n)} THEN false
    ELSE pg_try_advisory_xact_lock(${Ln(t,r)}) END
  ON CONFLICT (key) DO UPDATE SET (${_n}) = (${_n.replace(/\w+/g,"excluded.$&")})
    WHERE (stored.version, stored.revision) = (SELECT version, revision FROM seen WHERE ${r} = excluded.key)
  RETURNING key, ${es})
SELECT ${Cn("time",`EXISTS (SELECT FROM acquired WHERE acquired.key = ${r})`)} FROM seen ${e.order}`}function pg({quotedName:t},e){
let[n,r,o]=e.values,s=`format(',"":[%s,%s]', ${r}, expires)`,i=o?`lives = greatest(lives, ${bu(pu("now"))}),
    state = ${lg("state",o,"now")} || replace(${hu("state")}, ${s}, '')`:`state = replace(state, ${s}, '')`;return`WITH \
clock AS (
  SELECT ${e.columns} time, time / 1000 AS now FROM ${Eu} AS once ${e.join}),
released AS (
  UPDATE ${t} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = 0, ${i}
  FROM clock
  WHERE key = ${n} AND CASE WHEN NOT ${Qr("now")}
    AND expires >= now AND strpos(state, ${s}) > 0 AND strpos(state, '"${te}":') = 0
    THEN ${e.mayWrite(t)} END
  RETURNING key, ${Zo})
SELECT ${Cn("time",`EXISTS (SELECT FROM released WHERE released.key = ${n})`)}
FROM clock LEFT JOIN ${t} AS stored ON key = ${n} ${e.order}`}function UO({quotedName:t}){let e="$2::text",n=r=>`format(\
'"":[%s,%s]', ${e}, ${r})`;return`WITH clock AS (
  SELECT time, time / 1000 AS now, time / 1000 + $3::text::bigint AS until FROM ${Eu} AS once),
extended AS (
  UPDATE ${t} AS stored
  SET version = greatest(version + 1, time), revision = 0, expires = until,
    lives = greatest(lives, ${bu("until")}),
    state = replace(state, ${n("expires")}, ${n("until")})
  FROM clock
  WHERE key = $1::text AND expires < until AND expires >= now AND strpos(state, ${n("expires")}) > 0
    AND (until - expires >= ${1e3} OR NOT ${Qr("now")})
  RETURNING ${es})
SELECT ${Cn("time","EXISTS (SELECT FROM extended)")} FROM clock LEFT JOIN ${t} AS stored ON key = $1::text`}function yg(t){
let e=(s,i)=>({alone:s(t,wu(i)),combine:fg(s(t,mg(i)))}),n=e(HO,qO),r=UO(t),o={withReceipt:e(pg,hg),withoutReceipt:pg(t,
wu(hg-1))};return(s,i)=>{let{name:a,args:c}=i;if(a==="acquire"||a==="queue-acquire")return WO(n,s,c);if(a==="extend")return jO(
r,s,c);if(a==="release"||a==="queue-release")return BO(o,s,i)}}function WO({alone:t,combine:e},n,r){let{token:o,ttl:s,recordTtl:i,
waited:a,wantsTimeLeft:c,address:l,entryTtl:u,fair:d,...m}={...Q("acquire",r),...Q("queue-acquire",r)};if(!i||a)return;let f=[
n,Yr(o),F(o),s,i];return{statement:[t,f],group:"acquisitions",combine:e,reply:h=>k("granted",Number(s),`${h}`)}}function jO(t,e,n){
let{token:r,ttl:o,...s}=Q("extend",n);if(o)return{statement:[t,[e,Yr(r),o]],reply:()=>k("held",Number(o))}}function BO(t,e,{
name:n,keys:r,args:o}){let{token:s,keepFor:i,recordTtl:a,address:c,nextToken:l,nextTtl:u,receiptMode:d,...m}={...Q("queu\
e-release",o),...n==="release"&&Q("release",o)};if(i!=="0"||ln(s))return;let f=[e,Yr(s)];if(!d)return{statement:[t.withoutReceipt,
f],reply:()=>k("freed")};let h=ni(r.at(-1),r[0]),{alone:y,combine:p}=t.withReceipt;return{statement:[y,[...f,h]],group:"\
releases",combine:p,reply:()=>k("freed")}}var ku="stalled:",GO=100,KO={token:"",recordTtl:"",address:""};async function gg(t,e,n){let{lock:r,steps:o,row:s,isReserved:i}=n,
a=new tn(r,s);if(!i){s.version||await t.write(r,a.change());return}let{state:c=s.state,hasTerminated:l=!1}=a.isHeld?{}:await QO(
t,e,n),u=new tn(r,{...s,state:c,fence:0}),d=l?void 0:o.map(({script:m})=>VO(u,r,m));return await t.write(r,u.change())===
"written"?d:void 0}function wg({kind:t,state:e}){let{[ku]:n,...r}=e;return t==="grant"?r:e}function VO(t,e,n){let r=t.runUnlessItGrants(
n);if(r)return r;let o=t.isHeld,s=t.runUnlessItGrants(n,o?{[te]:["",0]}:{[_t]:[".",t.now+GO]});if(o&&!t.isHeld){let i=new zt(
t,[e,ee+e,te+e],KO);i.wake(i.first())}return s??{error:YO()}}async function QO(t,e,{lock:n,row:r}){let o=Math.floor(r.time/
1e3),{[ku]:s,...i}=r.state,a=JSON.parse(s?.[0]??"{}"),c={},l=!1;for(let u of await t.sendIfAllowed(e.blockers,[xe(n)])){
let[d="",m,f]=ot(u,"progress","stalled","ttl").map(String),h=a[d]??o-Number(m);c[d]=h,o-h>Number(f)&&(await t.sendIfAllowed(
e.terminate,[xe(n),d])).length&&(l=!0)}return Object.keys(c).length&&(i[ku]=[JSON.stringify(c),o+48*vt]),{state:i,hasTerminated:l}}
function YO(){return new b("the holder is in a guarded transaction",{hint:"It cannot start another one, so retry once it\
s open transactions have ended, or terminate their connections",kind:"blocked"})}var bg="HF002",Ru="HF002",ts="25P02";function Eg(t){let{code:e,message:n}=Object(t);return e===ts?!0:typeof n=="string"&&
n.startsWith("Transaction query already complete")}function Su(){let t="This transaction has ended. Await every statemen\
t inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";return Object.
assign(new Error(t),{code:Ru})}function Xr(t){return new Error("PostgreSQL rolled the transaction back because a stateme\
nt in it failed. Await every statement, and do not catch that error inside the callback. To continue after an error, run\
 that statement in a savepoint.",t)}var kg="Throw an error to roll back, or use a savepoint to undo only some statements\
.";function Rg(){return new Error(`A ROLLBACK in the callback undid the whole transaction, so nothing was committed. Pos\
tgreSQL ignores a nested BEGIN. ${kg}`)}function Sg(){return new Error(`A COMMIT or ROLLBACK in the callback's SQL ended\
 the guarded transaction, and what followed it ran unguarded. Some writes may be committed, so check them before you ret\
ry. Remove that statement, or run that SQL under the lock without transaction(). ${kg} RESET ALL also causes this error,\
 but then everything was rolled back. Reset each setting by name instead.`)}function Tg(){return new Error("The callback\
 returned no promise, so the transaction was rolled back. With Knex, return the chain of statements, or await them in an\
 async callback.")}function Og(t,e){return new Error(`The transaction lost its connection, probably because it was idle \
for the lease's TTL (${t} ms). Call slow services before the transaction, or increase "ttl".`,{cause:e})}var xg="holdfast.guarded",_a=`SELECT current_setting('${xg}')::int`,XO=`BEGIN EXECUTE 'DO ''BEGIN COMMIT; END'''; EXCEPT\
ION WHEN invalid_transaction_termination THEN inside = SQLERRM; END;
BEGIN COMMIT; EXCEPTION WHEN invalid_transaction_termination THEN here = SQLERRM; END;
IF here <> inside THEN
  RAISE USING ERRCODE = '${bg}', MESSAGE = 'No transaction is open on this connection. Run the guard in the transaction \
that it guards';
END IF;`,zO=`IF pg_is_in_recovery() THEN
  RAISE USING ERRCODE = '25006', MESSAGE = 'A transaction on a standby cannot be guarded. Run it on the primary';
END IF;`,JO=`FOREACH setting IN ARRAY ARRAY['idle_in_transaction_session_timeout', 'client_connection_check_interval'] L\
OOP
    EXIT WHEN version() LIKE '%emscripten%';
    BEGIN
      IF CAST(current_setting(setting) AS interval) NOT BETWEEN interval '1 ms' AND ttl * interval '1 ms' THEN
        PERFORM set_config(setting, ttl::text, true);
      END IF;
    EXCEPTION WHEN undefined_object OR invalid_parameter_value THEN NULL; END;
  END LOOP;`;function Ag(t){let{name:e,quotedName:n}=t,r=`FROM ${n} AS stored WHERE key = ANY (keys)`,o=`IF current_sett\
ing('transaction_isolation') <> 'read committed' THEN
    BEGIN PERFORM ${r} FOR SHARE; RAISE SQLSTATE 'HF100'; EXCEPTION WHEN SQLSTATE 'HF100' THEN NULL; END;
  END IF;`,s=`DO $holdfast$ DECLARE
lease json; keys text[]; ttl int; inside text; here text; setting text; seqscan text = current_setting('enable_seqscan')\
;
BEGIN
${XO}
${zO}
IF to_regclass('${n}') IS NULL THEN
  RAISE USING ERRCODE = '42P01', MESSAGE = 'The lock table ${e} does not exist. Check that this is the database of the l\
ocks, and that no migration tool dropped the table';
END IF;
PERFORM set_config('${xg}', '1', true), set_config('enable_seqscan', 'off', true);
FOR lease IN SELECT convert_from(decode(split_part(part, ' ', 1), 'hex'), 'UTF8')
  FROM unnest((string_to_array(current_query(), '/*' || ' lease in ${e}: '))[2:]) AS part
LOOP
  keys = ARRAY(SELECT json_array_elements_text(lease->'keys'));
  ttl = lease->>'ttl';
  ${JO}
  PERFORM pg_try_advisory_xact_lock_shared(${yu}, ttl);
  PERFORM pg_advisory_xact_lock_shared(${Ln(t,"key")}) FROM unnest(keys) AS key;
  ${o}
  IF (SELECT count(*) ${r} AND fence = (lease->>'fence')::bigint) < cardinality(keys) THEN
    RAISE USING ERRCODE = 'HF001', MESSAGE = lease->>'refusal';
  END IF;
END LOOP;
IF NOT FOUND THEN
  RAISE USING ERRCODE = 'HF004', MESSAGE = 'The comment after the guard was removed. Send the guard to PostgreSQL unchan\
ged';
END IF;
PERFORM set_config('enable_seqscan', seqscan, true);
END $holdfast$`,i="FROM pg_locks WHERE pid = session.pid AND locktype = 'advisory' AND granted",a=`SELECT concat_ws(' ',\
 pid, extract(epoch FROM state_change), bytes_processed) AS progress,
  CASE WHEN wait_event = 'ClientRead' AND bytes_processed IS NULL
    THEN extract(epoch FROM statement_timestamp() - state_change) * 1000 ELSE 0 END::text AS stalled,
  ttl::text, pid
FROM pg_stat_activity AS session LEFT JOIN pg_stat_progress_copy USING (pid),
  LATERAL (SELECT min(objid::bigint) AS ttl ${i} AND objsubid = 2 AND classid = ${yu}) AS guard
WHERE session.datname = current_database() AND wait_event IN ('ClientRead', 'ClientWrite')
  AND (state = 'active' OR state LIKE 'idle in transaction%') AND ttl IS NOT NULL
  AND ${Ln(t,"$1::text")} IN (SELECT (classid::bigint << 32) | objid::bigint ${i} AND objsubid = 1)
  AND NOT EXISTS (SELECT FROM ${n} WHERE key = $1::text AND expires >= ${vn})`;return{guard({keys:c,names:l,fence:u,ttl:d}){
let m=`Lost lock ${fa(l)} in ${e}: another caller has claimed it, or the table was dropped`;return`${s}; /* lease in ${e}\
: ${Wr(JSON.stringify({keys:c,fence:u,ttl:d,refusal:m}))} */`},blockers:a,terminate:`SELECT pg_terminate_backend(pid) FR\
OM (${a}) AS blocker WHERE progress = $2::text`}}function vg(t=My){let[,e,n]=/^([a-z_][a-z\d_]{0,62})\.([a-z_][a-z\d_]{0,55})$/.exec(t)??[];if(!n)throw new TypeError(`da\
tabase(): table must be "schema.table" in lowercase, but got ${Zn(t)}.`);let r=`"${e}"."${n}"`,o=`${r} (
  key text PRIMARY KEY,
  version bigint NOT NULL,
  revision bigint NOT NULL,
  fence bigint NOT NULL,
  expires bigint NOT NULL,
  lives bigint NOT NULL,
  state text NOT NULL
) WITH (fillfactor = 50)`,s=`CREATE INDEX ON ${r} (lives)`,i=u=>`WITH no_op AS (UPDATE ${r} SET revision = revision WHER\
E false) ${u}`,{guard:a,blockers:c,terminate:l}=Ag({name:t,quotedName:r});return{errors:Ey,schema:`CREATE SCHEMA IF NOT \
EXISTS "${e}";
CREATE TABLE IF NOT EXISTS ${o};
DO E'BEGIN
  IF (SELECT count(*) FROM pg_index WHERE indrelid = ''${r}''::regclass) < 2
  THEN ${s}\\x3b END IF\\x3b
END';
`,createSql:[`DO $holdfast$ BEGIN
IF to_regclass('${r}') IS NOT NULL THEN RETURN; END IF;
IF ${ug} THEN
  IF ${dg} THEN
    RAISE USING ERRCODE = 'HF005', MESSAGE = 'this is a Citus worker, whose lock table the other nodes would not share';\

  END IF;
END IF;
IF to_regnamespace('"${e}"') IS NULL THEN CREATE SCHEMA "${e}"; END IF;
CREATE TABLE ${o};
${s};
IF EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = '${e}' AND tablename = '${n}') THEN
  RAISE USING ERRCODE = 'HF003', MESSAGE = 'a publication would include the lock table, which stops replication to subsc\
ribers that lack it';
END IF;
END $holdfast$`],readSql:`SELECT ${Cn(Jo)} FROM (SELECT) AS one LEFT JOIN ${r} AS stored ON key = $1::text`,listSql:`SEL\
ECT key FROM ${r} WHERE starts_with(key, $1::text) AND expires >= (SELECT ${vn})`,onPrimary:i,reserve:u=>{let[d,m]=u==="\
preempting"?["-","OR revision > 0"]:["",""];return`WITH reserved AS (UPDATE ${r} SET revision = ${d}${vn}
  WHERE key = $1::text AND (NOT ${Qr(vn)} ${m}) RETURNING *)
SELECT ${Cn(Jo)}, ${Zo} FROM reserved`},write:ZO({name:t,quotedName:r}),sweepSql:`DELETE FROM ${r} WHERE key IN (SELECT \
key FROM ${r} WHERE lives < ${vn} LIMIT 100 FOR UPDATE SKIP LOCKED)`,fastPath:yg({name:t,quotedName:r}),guard:a,whileBlocked:(u,d)=>gg(
u,{blockers:i(c),terminate:i(l)},d)}}function ZO(t){let{quotedName:e}=t,n=(a,c)=>`WITH allowed AS (SELECT CASE
  WHEN $7::text <> 'grant' THEN true
  WHEN ${a} THEN pg_try_advisory_xact_lock(${Ln(t,"$1::text")}) END AS ok),
written AS (${c} RETURNING 1)
SELECT CASE WHEN EXISTS (SELECT FROM written) THEN 'written' WHEN NOT ok THEN 'guarded' ELSE 'conflict' END AS outcome,
  (SELECT count(pg_notify(m->>0, m->>1)) FROM written, json_array_elements($8::text::json) AS m) AS messages,
  CASE WHEN $7::text = 'lazy' THEN ${Zo} ELSE ${es} END AS commit
FROM allowed`,r="$2::text::bigint, 0, $3::text::bigint, $4::text::bigint, $5::text::bigint, $6::text",o="key = $1::text \
AND version = $9::text::bigint AND revision = $10::text::bigint",s=n(`NOT EXISTS (SELECT FROM ${e} WHERE key = $1::text)`,
`INSERT INTO ${e} (key, ${_n}) SELECT $1::text, ${r} FROM allowed WHERE ok ON CONFLICT DO NOTHING`),i=n(`EXISTS (SELECT \
FROM ${e} WHERE ${o})`,`UPDATE ${e} SET (${_n}) = (${r}) WHERE ${o} AND (SELECT ok FROM allowed)`);return(a,c)=>{let{from:l,
version:u,fence:d,expires:m,lives:f,kind:h,messages:y}=c,p=wg(c),g=[a,u,d,m,f,Yr(p),h,JSON.stringify(y)].map(String);return l.
version?[i,[...g,`${l.version}`,`${l.reservedAt}`]]:[s,g]}}function Tu(t,e=0,n=0){let r=Math.min(250,2**t),o=n>e?n-e:1/0;return Math.random()*Math.max(r,Math.min(8e3,o,4*t*(e-50)))}
function zr(t){return new Promise(e=>setTimeout(e,Tu(t)))}async function _g(t,e){let n,r=!1,o;function s(u){let{commit:d}=u;return u.commit=m=>{let f=d(m);return o??=f,f},n=e(u),
n.finally(()=>{r=!0})}async function i(){r||await Qt()}let a=await t.transaction(s).finally(i),c=await o;if((r||c===void 0)&&
await n,c?.response?.command==="ROLLBACK")throw Xr();return a}function Cg(t){let{rollback:e}=t,n;return t.rollback=r=>(t.
isCompleted()||(n=r),e(r)),()=>n}var Lg=String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`,Ng=t=>new RegExp(`^${Lg}(?:${t})${Lg}$`,"i"),ex=Ng("commit"),
tx=Ng("(?:rollback|abort)(?: work| transaction)?;?"),Jr=t=>ex.test(t),Ou=t=>tx.test(t),Zr=class{#e="open";#t=!1;#n=!1;#r;get hasEnded(){
return this.#e==="ended"}async run(e){try{let n=await e();if(this.#r)throw this.#r.error;return n}finally{this.#t=!0}}allows(e){
return this.#e==="open"&&!Jr(e)&&!Ou(e)}async intercept(e,n){if(this.#t)return this.#a(e);if(this.#e==="open")return Jr(
e)?this.#o(n):this.#s(n);if(!Jr(e)&&!Ou(e))throw this.refuse(e);return this.#i(n)}refuse(e){let n=Su();return e.includes(
_a)||(this.#r??={error:n}),n}async#o(e){try{let n=await this.#i(e);return n.command==="ROLLBACK"?this.#r={error:Xr()}:this.#n=
!0,n}catch(n){throw this.#r={error:n},n}}#s(e){return this.#r={error:Rg()},this.#i(e)}async#i(e){this.#e="ending";let n=await e();
return this.#e="ended",n}#a(e){if(Ou(e))return Pg("ROLLBACK");if(Jr(e)&&this.#n)return Pg("COMMIT");throw Su()}};function Pg(t){
return{command:t,rowCount:null,rows:[],fields:[]}}function Ca(t,e){function n(r,o){let s=Reflect.get(Object.hasOwn(e,o)?
e:t,o);return typeof s=="function"?s.bind(t):s}return new Proxy(t,{get:n})}var La=t=>({sql:t,parameters:[],queryId:{queryId:"holdfast"},query:{kind:"RawNode",sqlFragments:[t],parameters:[]}});async function Dg(t,e){
let n=new Zr,r=t.getExecutor(),o=r.provideConnection.bind(r);return r.provideConnection=s=>o(i=>s(nx(i,n))),await o(ox),
n.run(e)}function nx(t,e){let n=rx(t);function r(s,...i){return e.allows(s.sql)?n(s,...i):e.intercept(s.sql,()=>n(s,...i))}
function o(s,...i){if(!e.allows(s.sql))throw e.refuse(s.sql);return t.streamQuery(s,...i)}return Ca(t,{executeQuery:r,streamQuery:o})}
function rx(t){let e=0;return async(n,...r)=>{if(e>0&&Jr(n.sql)){let s=await t.executeQuery(La("SELECT 1")).then(()=>{},
v),i=await t.executeQuery(n,...r);return s===ts?{...i,command:"ROLLBACK"}:i}e++;let o=await t.executeQuery(n,...r);return e--,
o}}var Ig=new WeakSet;async function ox(t){if(Ig.has(t))return;Ig.add(t);let e="SELECT 1",n=Object.assign(Object(e),{text:e,
state:"error",submit(r){return An(r),new Error("a probe is not sent")},handleError(r,o){Ry(o),n.callback(null,{rows:[]})},
callback(){}});await t.executeQuery(La(n)).catch(()=>{})}var Mg=()=>{};function sx(t,e){function n(r,...o){let s=typeof r=="string"?{text:r}:r??{},{text:i=""}=s,a=()=>t.query(r,
...o);if(e.allows(i))return a();let c=[...o,s.callback].find(l=>typeof l=="function");if(s.handleError)return ix(s,c,e.refuse(
i));if(!c)return e.intercept(i,a);e.intercept(i,()=>t.query(i)).then(l=>c(null,l),c)}return Ca(t,{query:n,release:Mg})}function ix(t,e,n){
return t.callback??=e,queueMicrotask(()=>t.handleError?.(n,{sync:Mg})),t}async function xu(t,e){let n=await new Promise(
(o,s)=>t.connect((i,a)=>(An(a),i?s(i):o(a)))),r=new Zr;try{return await r.run(()=>e(sx(n,r)))}finally{n.release(!r.hasEnded)}}var ax=2**31-1,cx="DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$";async function $g(t,e){
if(t._engineConfig?.accelerateUrl)throw new w('transaction() does not support a Prisma client with "accelerateUrl", beca\
use its timeout can end a transaction in the middle of a write. Pass a Prisma client that connects directly, with @prism\
a/adapter-pg.');return t.$transaction(n=>lx(n,e),{timeout:ax})}async function lx(t,e){let n=async o=>{await t.$executeRawUnsafe(
o)===void 0&&await t.$executeRawUnsafe(o)};async function r(){await Qt(),await n(cx).then(void 0,()=>{})}try{return await e(
t,n,{keepsCallbackError:!0})}catch(o){throw await r(),await r(),o}}async function qg(t,e){let n;function r(o,s){return o.transaction(i=>s(i,Fg(i)).catch(a=>{throw n={error:a},a}))}try{return await t.
transaction(o=>e(o,Fg(o),{runNested:s=>r(o,s)}))}catch(o){throw n?n.error:o}}function Fg(t){return e=>{let n=Object.assign(
[e],{raw:[e]});return t.execute(t.raw.sql(n).affectedCount().build())}}function Hg(t){let e=t,n=Oe(t);if(e?.isTransaction||n("rollback")||n("$transaction")&&!n("$connect"))throw new w("transa\
ction() opens its own transaction. In an existing one, run store.guard(lease) first.");if(ha(t))return r=>qg(t,r);if(n("\
$transaction"))return r=>$g(t,r);if(n("begin","unsafe"))return r=>e.begin(o=>ux(o,r));if(n("transaction","selectFrom"))return r=>e.
connection().execute(o=>dx(o,r));if(n("transaction","raw"))return r=>mx(t,r);if(n("transaction","execute","select")&&!n(
"batch"))return r=>fx(e,r);if(n("connect","Client"))return r=>xu(e,o=>hx(o,r));throw new w("transaction() expects a pg p\
ool, postgres.js, Drizzle, Kysely, Knex or Prisma. In any other transaction or batch, run store.guard(lease) first.")}function Ug(t){
let e=Oe(t);if(!(!e("savepoint")||e("begin")))throw new w("transaction() does not support postgres.js 3, which can send \
statements unguarded after a dropped connection. Upgrade to version 4, or use pg.")}async function ux(t,e){Ug(t);let{rollback:n}=t,
r=!1;return n&&(t.rollback=()=>(r=!0,n())),e(t,o=>t.unsafe(o),{hasEnded:()=>r})}function dx(t,e){return Dg(t,()=>t.transaction().
execute(n=>e(n,r=>n.executeQuery(La(r)))))}function mx(t,e){return _g(t,n=>e(n,o=>n.raw(o),{hasEnded:()=>n.isCompleted(),
getRollbackError:Cg(n),needsPromise:!0}))}function fx(t,e){let{session:n}=t,r=Oe(n?.client);if(r("escapeLiteral"))throw new w(
"transaction() needs a dedicated connection. Give Drizzle a pg Pool, not a Client.");async function o(s){return Ug(s.session?.
client),e(s,i=>s.execute(i))}return!n||!r("connect","Client")?t.transaction(o):xu(n.client,s=>Object.create(n,{client:{value:s}}).
transaction(o))}async function hx(t,e){try{await t.query("BEGIN");let n=await e(t,r=>t.query(r));return await t.query("C\
OMMIT"),n}catch(n){throw await t.query("ROLLBACK").catch(()=>{}),n}}async function Wg(t){let e=await t;return Array.isArray(e)&&e.some(Au)?Promise.all(e):e}function jg(t){return Array.isArray(
t)?t.length===0||t.some(Au):Au(t)}function Au(t){return typeof t?.then=="function"}async function Bg(t){try{await t(_a)}catch(e){let n=v(e);if(n===ts)throw Xr({cause:e});if(n==="42704"||n==="22P02")throw Sg();
if(n!==Ru)throw e}}async function Gg(t,e,n,r={}){let{dialect:o,guard:s,ttl:i}=e;if(o==="sqlite")throw new w("transaction\
() only supports PostgreSQL. In SQLite, run store.guard(lease) first in your transaction or batch.");typeof n!="function"&&
R("callback",n,"a function");let a=gx(r),c=Hg(t);for(let l=0;;l++){let u=Date.now(),d=!1,m;async function f(h,y,p={}){let g=await yx(
n,h,p).catch(E=>{throw m=px(E,p),E});return p.hasEnded?.()||await Bg(y),g}try{return await c(async(h,y,p={})=>{if(a&&await y(
`SET TRANSACTION ISOLATION LEVEL ${a}`),await y(s),d=!0,!p.runNested)return f(h,y,p);let g=await p.runNested(f);return await Bg(
y),g})}catch(h){let y=m?m.error:h;if(ky(y)&&Date.now()-u>=i)throw Og(i,y);if(d)throw y;wx(y,e,l),await zr(l)}}}function px(t,e){
if(e.keepsCallbackError)return;let n=e.getRollbackError?.();return n!==void 0?{error:n}:Eg(t)?void 0:{error:t}}async function yx(t,e,n){
let r=t(e);if(n.needsPromise&&!jg(r))throw Tg();return Wg(r)}function gx(t){let{isolation:e}=Te(t,"options",["isolation"]);
return e!==void 0&&!/^(read committed|repeatable read|serializable)$/.test(e)&&R("isolation",e,'"read committed", "repea\
table read" or "serializable"'),e}function wx(t,{name:e,names:n},r){let o=v(t);if(o==="HF001"){let s=`Lost lock ${fa(n)}\
: another caller has claimed it, or the lock table was dropped. The transaction did not run. Acquire the lock again.`;throw new cn(
s,{lockName:e,reason:"taken",cause:t})}if(o!=="40001"||r===30)throw t}var bx=1500,Ex=16,Pa=class{mustReadFirst;readTogether;writeTogether;#e;#t;constructor(e,n){this.mustReadFirst=n.mustReadFirst,
this.#e=e,this.#t=n;let{readTogether:r,writeTogether:o}=n;this.readTogether=r&&(s=>this.#n(r(s.map(xe)),s.length)),this.
writeTogether=o&&(s=>{let i=s.map(({lock:a,change:c})=>({key:xe(a),change:c}));return this.#o(o(i),i)})}async read(e,{isInspection:n}){
let{readSql:r,onPrimary:o}=this.#t,s=[xe(e)],i=await(n?this.#a([r,s]):this.#c([o(r),s]));return i?jo(i[0]):At}async#n(e,n){
let r=await this.#l(e);return r&&gy(r,n)}fastPaths={find:(e,n)=>this.#t.fastPath?.(xe(e),n),run:async e=>{let[n]=await this.#r(
[e],await this.#c(e.statement));return n},runTogether:async e=>{let n=e,r=n[0]?.combine?.(n.map(s=>s.statement)),o=await this.#l(
r);return o&&this.#r(n,o)}};async#r(e,n){if(!n)return e.map(()=>At);let r=ou(n,e.length).map(jo),o=r.filter(({isApplied:s,
version:i})=>s&&!i).length;return o>0&&await this.#i(o),r.map((s,i)=>s.isApplied?{reply:e[i]?.reply(s.time)}:s)}async list(e){
return(await this.#a([this.#t.listSql,[xe(e)]])??[]).map(r=>Jy(`${ot(r,"key")[0]}`))}async reserve(e,n){let[r]=await this.#c(
[this.#t.reserve(n),[xe(e)]])??[];if(r===void 0)return;if(r?.outcome!=="written")return jo(r);let s=await this.read(e,{isInspection:!1});
return n==="ordinary"&&Iy(s)?void 0:s}async write(e,n){if(n.from===At)return this.#s().then(()=>"conflict");let r=await this.#c(
this.#t.write(xe(e),n));return n.from.version||await this.#i(),su(r?.[0])}async#o({statement:e,outcomes:n},r){if(!((await this.#l(
e)??[]).filter(s=>su(s)==="written").length<n))return await this.#i(r.filter(({change:s})=>!s.from.version).length),r.map(
()=>"written")}async whileBlocked(e){return this.#t.whileBlocked?.(this,e)}async#s(){let{createSql:e,schema:n,errors:r}=this.#t;
try{for(let o of e)await this.#d([o,[]])}catch(o){if(!r.isCreatedByAnother?.(o))throw r.creationRefusal?.(o,n)??r.explain(
o)}}async#i(e=1){Math.random()*Ex<e&&await this.sendIfAllowed(this.#t.sweepSql,[])}async sendIfAllowed(e,n){return this.#e(
e,n).then(xn).catch(()=>[])}#a([e,n]){let{onPrimary:r,errors:o}=this.#t;return this.#d([r(e),n]).catch(s=>o.isWriteRefused?.(
s)?this.#d([e,n]):Promise.reject(s)).then(xn,this.#u)}#c(e){return this.#d(e).then(xn,this.#u)}#l(e){let{errors:n}=this.#t;
return this.#d(e).then(xn,r=>{if(!n.isRejection(r))throw n.explain(r)})}#u=e=>{let{errors:n}=this.#t;if(!n.isMissing(e))
throw n.explain(e)};async#d([e,n]){let r=Date.now();for(let o=0;;o++)try{return await this.#e(e,n)}catch(s){if(!this.#t.
errors.isBusy(s)||o===30||Date.now()-r>bx)throw s;await zr(Math.min(o,6))}}};var P={renewal:0,release:1,resumed:2,request:3,cleanup:4},rs=4e3,kx=100,Rx=3e4,Sx=1e4,vu=class{#e=0;#t=0;#n=0;#r=0;onTaskEnded({
arrivedAt:e,startedAt:n}){let r=performance.now();if(r-e>Me&&(this.#r=r+Rx),n<this.#t)return;this.#t=r;let o=r-n;this.#n=
Math.min(o,this.#e),this.#e=o}maxWaitAt(e){return e>=this.#r?rs:Math.max(kx,rs-this.#n)}},os=class{#e;#t=Object.values(P).
map(()=>new Map);#n=new Map;#r;#o;#s=new vu;constructor(e,n){this.#e=e,this.#r=Kg(n,100),this.#o=Kg(n,rs)}async run(e,n,r,o=performance.
now()){if(this.#n.size<this.#e.slots)this.#n.set(e,o);else{if(this.#a(n))throw this.#o;await this.#c(e,n,o)}let s=performance.
now();try{return await r(this.#i(e,n))}finally{this.#s.onTaskEnded({arrivedAt:o,startedAt:s}),this.#n.delete(e),this.#u()}}#i(e,n){
let r=!0;return{giveUp:()=>{r=!1,this.#n.delete(e),this.#u()},retake:()=>{if(!r)return r=!0,this.#c(e,Math.min(n,P.resumed),
performance.now())}}}move(e,n){let r=this.#l(e);r&&this.#t[n]?.set(e,r)}#a(e){return e>=P.request&&(this.#t[e]?.size??0)>=
Sx}async#c(e,n,r){let o=setTimeout(()=>this.#l(e)?.settle(!1),rs),s=await new Promise(i=>{this.#t[n]?.set(e,{since:r,settle:i}),
this.#u()});if(clearTimeout(o),!s)throw this.#r}#l(e){let n=this.#t.find(o=>o.has(e)),r=n?.get(e);return n?.delete(e),r}#u(){
let e=performance.now();for(let[n,r]of this.#n){if(e-r<this.#e.slotTtl)break;this.#n.delete(n)}for(let[n,r]of this.#t.entries()){
let o=n===P.request?this.#s.maxWaitAt(e):rs;for(let[s,{since:i,settle:a}]of r){if(this.#n.size>=this.#e.slots)return;r.delete(
s);let c=e-i<o;c&&this.#n.set(s,e),a(c)}}}};function Kg(t,e){return new b("earlier statements from this process are stil\
l waiting for a response",{hint:t,definitive:!0,retryAfter:e})}var Tx=1e3,ss="left out",Na=class{#e;#t;constructor(e,n){this.#e=e,this.#t=n}runFastPath({lock:e,slot:n},r){let o=this.#e.
fastPaths;return!this.#t||!r.group?o.run(r):this.#t.run({lock:e,group:r.group,statements:o,request:r,slot:n})}async read({
lock:e,steps:n,onlyStep:r,wasLeftOut:o,slot:s}){await s.retake();let i=n.every(u=>u.isInspection),a=u=>this.#e.read(u,{isInspection:i}),
{readTogether:c}=this.#e;if(!this.#t||!c||!Vg(r)||o)return a(e);let l=async u=>(await c(u))?.map(d=>d??ss);return this.#t.
run({lock:e,group:"reads",statements:{run:a,runTogether:l},request:e,slot:s})}async write({lock:e,onlyStep:n,slot:r},o){
await r.retake();let s={lock:e,change:o},i=u=>this.#e.write(u.lock,u.change),{writeTogether:a,maxWritesTogether:c}=this.#e;
if(!this.#t||!a||!Vg(n)||!Ox(o))return i(s);let l=o.from.version?"updates":"inserts";return this.#t.run({lock:e,group:l,
statements:{run:i,runTogether:a,maxRows:c},request:s,slot:r})}},Vg=t=>!!t&&t.priority!==P.renewal&&!t.isInspection;function Ox({
from:t,state:e}){return t===At||te in e?!1:Object.values(e).every(([n])=>n.length<=Tx)}var xx={extend:P.renewal,release:P.release,acquire:P.request,force:P.request,query:P.request,list:P.request};function Qg(t,e,n){
let r=Kt.get(t);if(!r)throw x("a database can only run holdfast's own scripts",Ae);let{kind:o}=nt[r],{token:s,wantsValue:i}=Q(
r,n),a=r==="join"||r==="quorum-repair";return{name:r,keys:e,args:n,script:c=>Uo[r](c,e,n),priority:r==="join"?P.renewal:
xx[o],token:o==="acquire"&&!a||o==="release"?s:void 0,isInspection:o==="query"&&!i&&r!=="quorum-query"}}function Yg(t,e,n){
let r=[e,`${n}`];return{name:"set",keys:[t],args:r,script:o=>ra(o,[t,""],r),priority:P.request,token:e}}var Xg=({priority:t})=>t===
P.release;function zg({name:t,args:e},n){let r=Array.isArray(n)&&n[0];if(r==="granted")return!0;if(r!=="held"||t==="set")
return!1;if(t==="flight-store")return!0;let{kind:o}=nt[t];return o==="acquire"||o==="extend"&&!!Q(t,e).ttl}async function Jg(t,{lock:e,steps:n,wasLeftOut:r,slot:o},s){let{store:i,held:a,sender:c}=t,l=n.length===1&&!s?n[0]:void 0,
u={lock:e,steps:n,onlyStep:l,wasLeftOut:r,slot:o},d=l&&i.fastPaths?.find(e,l),m;if(n.some(Xg)&&(m=a.take(e)),m&&l&&!d){let f=await vx(
m,c,u,l);if(f)return[f]}return Ax(t,u,s,d)}async function Ax({store:t,held:e,sender:n},r,o,s){let{lock:i,steps:a}=r,c=Date.
now(),l;o&&(l=await t.reserve(i,o));let u=l??await(s?n.runFastPath(r,s):n.read(r));if(u===ss)return u;if("reply"in u)return[
u];let d=new tn(i,u),m=a.map(y=>{let p=d.run(y.script);return zg(y,p.reply)&&d.touch(),p});if(!d.isChanged&&!l)return m;
if(!l&&Dy(u))return;let f=d.change(),h=await n.write(r,f);if(h==="blocked")return t.whileBlocked?.({lock:i,steps:a,row:u,
isReserved:!!l});if(h==="written")return t.mustReadFirst||e.remember(i,u,f,c),m}async function vx(t,e,n,r){let[,o]=t.state[_t]??
[],s=new tn(n.lock,t,o),i=s.run(r.script),a=s.change();return s.isHeld||a.kind!=="lazy"?void 0:await e.write(n,a)==="wri\
tten"?i:void 0}var _x=1e4,Cx=[_t,ee,en],Ia=class{#e=new Map;remember(e,n,{version:r,fence:o,expires:s,lives:i,state:a},c){if(this.#e.delete(
e),!s||Object.keys(a).some(u=>!Cx.includes(u)))return;this.#e.size>=_x&&this.#e.clear();let l={time:n.time,version:r,reservedAt:0,
fence:o,lives:i,state:a};this.#e.set(e,{row:l,until:c+s-n.time/1e3})}take(e){let{row:n,until:r=0}=this.#e.get(e)??{};return this.#e.
delete(e),Date.now()<r?n:void 0}};var Da=class{#e;#t=new Set;#n=[];#r=0;#o;constructor(e){this.#e=e}run({lock:e,group:n,statements:r,request:o,slot:s}){return new Promise(
(i,a)=>{let c={lock:e,group:n,statements:r,request:o,slot:s,hasSlot:!0,resolve:i,reject:a};this.#n.push(c),this.#i(),this.#n.
at(-1)===c&&this.#s(c)})}#s(e){e.hasSlot&&(this.#r>=128||(e.hasSlot=!1,this.#r++,e.slot.giveUp()))}#i(){for(;this.#n.length>
0&&this.#t.size<this.#e;)this.#c(this.#a());this.#n.length>0?this.#d():this.#m()}#a(){let{group:e,statements:n}=this.#n[0],
{maxRows:r=48}=n,o=new Map,s=!1;for(let i of this.#n){if(o.size===r)break;i.group===e&&(o.has(i.lock)||i.hasSlot&&s||(o.
set(i.lock,i),s||=i.hasSlot))}return this.#n=this.#n.filter(i=>o.get(i.lock)!==i),[...o.values()]}async#c(e){let n={sentAt:performance.
now()};this.#t.add(n);try{await this.#l(e)}catch(r){for(let o of e)o.reject(r)}this.#t.delete(n),this.#r-=e.filter(({hasSlot:r})=>!r).
length;for(let r of this.#n)this.#s(r);this.#i()}async#l(e){let{statements:n}=e[0],r=e.map(({request:s})=>s),o=r.length===
1?[await n.run(r[0])]:await n.runTogether(r);for(let[s,i]of e.entries())i.resolve(o?.[s]??this.#u(i))}async#u({statements:e,
request:n,slot:r}){return await r.retake(),e.run(n)}#d(){if(this.#o)return;let[e]=this.#t;if(!e)return;let n=()=>{this.#o=
void 0,this.#t.delete(e),this.#i()};this.#o=setTimeout(n,Math.max(0,e.sentAt+1e3-performance.now()))}#m(){clearTimeout(this.#o),
this.#o=void 0}};var Lx=1e3,Px=200,Nx=8,Ix={slots:64,slotTtl:3e4},Dx=1e5,Ma=class{#e;#t;#n;#r;#o;#s=new Set;constructor(e,{sharesProcess:n,
connections:r,poolSize:o},s){let i=Nx*(r??1),a=Math.min(o??r??1,i-1),c=n?new Da(a):void 0;this.#e={store:e,held:new Ia,sender:new Na(
e,c)},this.#r=new Ot({connections:r,shouldResend:oe}),this.#o=n?new Map:void 0;let d=`${s}. If that is not the cause, ${`\
use fewer locks at a time${r!==void 0&&(o??r)===r?" or give them more connections":""}`}`;this.#t=new os(n?{slots:i,slotTtl:1/0}:
Ix,d),this.#n=new os({slots:a,slotTtl:1/0},d)}run(e,n,r=Me){return new Promise((o,s)=>{let i=this.#i(n),a={step:n,priority:i,
began:performance.now(),timeout:r,conflicts:0,resolve:o,reject:s},c=this.#o?.get(e);Cu(a)&&this.#e.store.fastPaths?.find(
e,n)?this.#u({lock:e,jobs:[a]}):c?this.#a(c,a):this.#c({lock:e,jobs:[a]})})}#i({priority:e,token:n}){return n?e===P.release?
this.#s.has(n)?P.cleanup:e:(this.#s.size>=Dx&&this.#s.clear(),this.#s.add(n),e):e}#a(e,n){if(e.jobs.push(n),Zg(n)&&e.resume?.(),
e.running){e.running.timer??=setTimeout(()=>this.#l(e),Lx);return}if(n.priority===P.cleanup&&e.jobs.every(({step:o})=>o.
token===n.step.token)||n.priority<(e.priority??0)){e.priority=n.priority;for(let o of[this.#t,this.#n])o.move(e,n.priority)}}#c(e){
this.#o?.set(e.lock,e),this.#u(e)}#l(e){this.#o?.get(e.lock)===e&&(this.#o.delete(e.lock),e.jobs.length&&this.#c({lock:e.
lock,jobs:e.jobs.splice(0)}))}async#u(e){await void 0;let n=0;for(;e.jobs.length;){let r=performance.now();e.priority=e.
jobs.reduce((i,a)=>Math.min(i,a.priority),1/0);try{await this.#d(e,e.priority)}catch(i){for(let a of e.jobs.splice(0))a.
reject(a.droppedError??i)}let o=e.jobs[0]?.conflicts,s=performance.now()-r;o&&o>1&&await $x(e,o,Math.min(s,n)),n=s}this.#l(
e)}#d(e,n){let r=a=>this.#m(e,a),{wasLeftOut:o,conflicts:s,began:i}=e.jobs[0];return!o||s||n<=P.release?this.#t.run(e,n,
r):this.#n.run(e,n,r,i)}async#m(e,n){let{lock:r}=e,o=e.jobs.splice(0);for(let s of o)s.priority===P.request&&this.#s.delete(
s.step.token);e.running={};try{let s=await this.#h(r,o,n),i=s===ss?[this.#f(o[0])]:Mx(o,s);e.jobs=i.concat(e.jobs)}catch(s){
for(let i of o)o.length>1&&Ze(s).kind==="too-large"?this.#u({lock:r,jobs:[i]}):i.reject(i.droppedError??s)}finally{clearTimeout(
e.running.timer),e.running=void 0}}#f(e){return e.priority===P.request&&!e.droppedError&&this.#s.add(e.step.token),{...e,
wasLeftOut:!0}}#h(e,n,r){let o=n.map(a=>a.step),s=!!n[0]?.wasLeftOut,i=()=>Jg(this.#e,{lock:e,steps:o,wasLeftOut:s,slot:r},
qx(n)).catch(a=>{if(oe(a))for(let c of n)c.droppedError??=a;throw a});return this.#r.send(i,Fx(n))}};function Mx(t,e=[]){
let n=[];for(let[r,o]of t.entries()){let s=e[r];if(s){"reply"in s?o.resolve(s.reply):o.reject(s.error);continue}o.conflicts++,
o.conflicts>=30?o.reject(Hx()):n.push(o)}return n}var Cu=t=>t.priority===P.renewal,Zg=t=>t.priority<=P.release;function $x(t,e,n){
if(t.jobs.some(Zg))return zr(t.jobs.some(Cu)?Math.min(e,6):e);let{began:r,timeout:o}=t.jobs[0];return new Promise(s=>{let i=setTimeout(
s,Tu(e,n,r+o-performance.now()));t.resume=()=>s(clearTimeout(i))})}function Fx(t){let e=performance.now();return t.reduce(
(n,{began:r,timeout:o})=>Math.max(n,r+o-e),Me)}function qx(t){if(!t[0]?.conflicts)return;let e=performance.now();return t.
some(n=>Cu(n)&&e-n.began>Px)?"preempting":"ordinary"}function Hx(){return new b("other callers kept changing the row of \
this lock",{hint:"Spread the callers over more locks. Row level security on the lock table also causes this error"})}function $a(t,e,n){let r=new Ma(t,e,n.advice);return{...n,holdfastVersion:q,redisErrors:!1,connection:e.isBinding?void 0:
"pool",sharesProcess:!!e.sharesProcess,set:(o,s,{px:i},a)=>r.run(o,Yg(o,s,i),a),async eval(o,s,i,a){return o!==Ke?r.run(
s[0],Qg(o,s,i),a):["0",...await t.list(jl(Q("scan",i).pattern))].map(l=>`=${l}`)}}}function pB(t,e={}){let n=zy(t);$e("database",e,{table:!0,wakeups:!0});let{table:r,wakeups:o}=e;if(o&&n.dialect==="mysql")
throw new TypeError('database(): MySQL has no notifications. Remove "wakeups", and waiters will poll.');let s={postgres:vg,
sqlite:Fy,mysql:ig}[n.dialect](r,n.database);return{...$a(new Pa(n.query,s),n,{server:"The database",advice:n.advice??`C\
heck that the database is ${n.dialect==="sqlite"?"available":"running, the URL is correct, and the locks have their own \
connections"}`}),...(o??!0)&&n.wakeups&&{wakeups:n.wakeups},async transaction(i,a,c,l){let u=mu(a),d={...u,guard:s.guard(
u),dialect:n.dialect};return Gg(i,d,c,l)},guard:i=>s.guard(mu(i)),schema:s.schema}}var yB=Object.freeze({max:2,connectionTimeoutMillis:5e3,
idleTimeoutMillis:6e4,get allowExitOnIdle(){return Ni()}}),gB=Object.freeze({connectionLimit:2,enableKeepAlive:!0,keepAliveInitialDelay:3e4});function eo(t){return t.client}var se={unauthorized:13,authenticationFailed:18,illegalOperation:20,maxTimeExpired:50,invalidOptions:72,indexOptionsConflict:85,
commandNotSupported:115,documentValidationFailure:121,notImplemented:238,stageNotSupported:304,atlas:8e3,duplicateKey:11e3,
databaseDifferCase:13297,unrecognizedStage:40324},Ux=[se.commandNotSupported,se.notImplemented,se.unrecognizedStage],ew='\
Choose a different collection with the "collection" option',nn=t=>Object(t).code??Object(t).marks?.code,Pn=t=>nn(t)===se.
unauthorized||nn(t)===se.atlas&&/not allowed to do action|not authorized/.test(A(t));function tw(t){return oe(t)||nn(t)===
se.maxTimeExpired?!1:Pn(t)||Object(t).name==="MongoServerError"}function Lu(t){let{code:e,name:n,keyPattern:r}=Object(t),
o=A(t);if(Pn(t)){let s="Connect as a user with the readWrite role on this database";return new b(o.replace(/ to execute command.*/s,
" to use the lock collection"),{hint:s,definitive:!0,marks:{code:e}})}return e===se.authenticationFailed||/bad auth/.test(
o)?x(o,'Check the username, the password and "authSource"'):e===se.databaseDifferCase?x(o,"Check the database name"):e===
se.documentValidationFailure?x(o,`The lock collection has a validator. ${ew}`):e===se.duplicateKey&&r&&!("_id"in r)?x(`t\
he lock collection has a unique index on ${Object.keys(r).join(", ")}`,ew):Ux.includes(e)||e===se.stageNotSupported&&/not supported/.
test(o)?x(o,"This server lacks a feature that the locks need. Use MongoDB 6.0 or later"):/^Mongo(NotConnected|ClientClosed)Error$/.
test(n)?ae(o,"Close the locks before closing their client"):n==="MongoTopologyClosedError"?ae(o,"Await client.connect() \
before using the locks, and close them before the client"):t}var Wx=2**31-1,nw=new WeakMap;function rw(t,{settled:e,controller:n}){let r=t?.options?.socketTimeoutMS;if(!r)return;let s=(nw.
get(t)??Promise.resolve()).then(()=>K(e,Math.min(r,Wx))).catch(()=>n.abort());nw.set(t,s)}var qa=1e4,ow={readPreference:"primary",raw:!1,fieldsAsRaw:{},promoteValues:!0,promoteLongs:!0,useBigInt64:!1},Fa=class{#e;#t;#n=!1;constructor(e){
let{command:n,asPromise:r}=Object(e);if(typeof n!="function"&&typeof r!="function")throw new TypeError('mongodb() expect\
s a Db from the mongodb package, or a Mongoose connection. Give the locks their own client: new MongoClient(url, mongoCl\
ientOptions).db("app"), or await mongoose.createConnection(url, { ...mongoClientOptions, dbName: "app" }).asPromise().');
this.#e=e}async send(e){let n=await this.#r(e).catch(o=>Promise.reject(Lu(o))),r=!!n?.operationTime;return r?this.#t=!1:
this.#n&&(this.#t=void 0),this.#n=r,n}async isStandalone(){if(this.#t===void 0){let{setName:e,msg:n}=await this.send({hello:1});
this.#t??=!e&&n!=="isdbgrid"}return this.#t}async#r(e){let n=new AbortController,r=this.#o(e,n.signal),o=r.catch(()=>{});
try{await K(o,qa)}catch(s){throw rw(eo(this.#e),{settled:o,controller:n}),s}return r}async#o(e,n){let r="asPromise"in this.#e?
await Bx(this.#e):this.#e,o=jx(r,n)?{...ow,signal:n}:ow,s=eo(r)?.options?.directConnection;if("aggregate"in e&&s&&!this.#t){
let i=await r.command({hello:1},o),a='Connect to the whole replica set, without "directConnection"';if(!i?.isWritablePrimary)
throw new b("this server is not the primary",{hint:a})}return r.command(e,o)}};function jx(t,e){return eo(t)?"throwIfAbo\
rted"in e:!1}async function Bx(t){if(t.db||await t.asPromise().catch(Gx),!t.db)throw new b("Mongoose is not connected",{
hint:"Open the connection that you passed to mongodb(), for example with openUri()"});return t.db}function Gx(t){throw Lu(
t)!==t||ar(t)?t:new b(A(t),{hint:"Check that it is running and the URL is correct. Mongoose does not retry its first con\
nection, so await connection.asPromise() at startup"})}var Kx=[se.illegalOperation,se.invalidOptions,se.maxTimeExpired],Ha=class{#e;#t;#n=0;#r=0;constructor(e){this.#e=e}onConfirmed(e){
e&&!this.#t?.greaterThan(e)&&(this.#t=e)}async readAfter(e){let n=await this.#o();try{return await e(n)}catch(r){if(!n||
!Kx.includes(nn(r)))throw r;return this.#t=void 0,this.#n++,e(await this.#o())}}async#o(){for(;this.#r<this.#n;){let e=this.#n;
await this.#e().catch(n=>{if(!Pn(n))throw n}),this.#r=Math.max(this.#r,e)}return this.#t}};function sw(t,{unchanged:e,document:n}){let r=e.version?{$setOnInsert:{_id:"conflict"}}:{};return{q:{_id:t,...e},u:{$set:n,
...r},upsert:!0}}function iw(t,{n:e,upserted:n=[],writeErrors:r=[]}){if(e+r.length!==t.length)return;let o=n.filter(({index:i})=>t[i]?.
change.from.version),s=new Set([...r,...o].map(({index:i})=>i));return t.map((i,a)=>s.has(a)?"conflict":"written")}var Ua={$toLong:"$$NOW"},Wa={w:"majority",j:!0,wtimeout:qa},aw={w:1,j:!0},Vx=qa-1e3,Pu={version:-1},Qx=15e6,Yx={$set:{state:{
$cond:[{$gt:[{$strLenBytes:"$state"},64e3]},null,"$state"]}}},Nu=1e3,ja=class{maxWritesTogether=16;#e;#t;#n=new Set;#r=new Ha(
()=>this.#a("",Pu,{},Wa));#o=!0;constructor(e,n){this.#e=e,this.#t=n}async read(e){let n=await this.#s(Nn(e),[{$limit:1}]);
return n?(this.#n.has(e)&&await this.#a(e,Pu,{},aw),Iu(n.found[0],n.now)):At}readTogether=async e=>{let n=await this.#s(
{$in:e.map(Nn)},[Yx]).catch(lw);if(!n)return;let r=new Map(n.found.map(s=>[s.key,s]));if(e.filter(s=>r.has(s)).length!==
n.found.length)return;let o=s=>this.#n.has(s)||r.get(s)?.state===null;return e.map(s=>o(s)?void 0:Iu(r.get(s),n.now))};async#s(e,n){
let[r]=await this.#c([{$match:{_id:e}},{$facet:{found:n}},{$set:{now:Ua}}]);return r}async reserve(e,n){let r=n==="preem\
pting",o={$gte:[{$abs:{$subtract:[Ua,{$abs:"$reservedAt"}]}},1e3]},{value:s}=await this.#e.send({findAndModify:this.#t,query:{
_id:Nn(e),$expr:r?{$or:[o,{$gt:["$reservedAt",0]}]}:o},update:[{$set:{reservedAt:{$multiply:[Ua,r?-1:1]}}}],new:!0,writeConcern:{
w:1}});return s?Iu(s,cu(s)):void 0}async write(e,n){if(n.from===At)return this.#a(e,Pu,{},Wa);let{unchanged:r,document:o}=cw(
{lock:e,change:n});return this.#i([{lock:e,change:n}],s=>this.#a(e,r,o,s))}writeTogether=async e=>{let n=e.map(o=>sw(Nn(
o.lock),cw(o))),r=await this.#i(e,o=>this.#e.send({update:this.#t,updates:n,ordered:!1,writeConcern:o})).catch(lw);if(r)
return this.#r.onConfirmed(r.operationTime),iw(e,r)};async#i(e,n){this.#o&&e.some(({change:s})=>!s.from.version)&&await this.#l();
let r=await this.#e.isStandalone();if(r)for(let{lock:s}of e)this.#n.add(s);let o=await n(r?aw:Wa);for(let{lock:s}of e)this.#n.
delete(s);return o}async list(e){let n={$eq:[{$indexOfBytes:["$key",{$literal:e}]},0]},r=[];for(;;){let o=await this.#c(
[{$match:{_id:{$gt:Nn(r.at(-1)??"")},$expr:{$and:[{$gte:["$expires",Ua]},n]}}},{$sort:{_id:1}},{$limit:Nu},{$project:{_id:0,
key:1}}]);if(r.push(...o.map(({key:s})=>s)),o.length<Nu)return r}}async#a(e,n,r,o){try{let{value:s,operationTime:i}=await this.#e.
send({findAndModify:this.#t,query:{_id:Nn(e),...n},update:r,upsert:n.version===0,new:!0,fields:{_id:1},writeConcern:o});
return this.#r.onConfirmed(i),s?"written":"conflict"}catch(s){if(Pn(s)&&this.#n.delete(e),nn(s)===se.duplicateKey)return"\
conflict";throw s}}async#c(e){let{cursor:n}=await this.#r.readAfter(r=>this.#e.send({aggregate:this.#t,pipeline:e,cursor:{
batchSize:Nu+1},readConcern:{level:"majority",...r&&{afterClusterTime:r}},maxTimeMS:Vx}));return n.firstBatch}async#l(){
this.#o=!1;let e=[{name:"lives_1",key:{lives:1},expireAfterSeconds:0}];await this.#e.send({createIndexes:this.#t,indexes:e,
writeConcern:Wa}).catch(n=>{this.#o=!Pn(n)&&nn(n)!==se.indexOptionsConflict})}},Nn=t=>new TextEncoder().encode(t);function Iu(t,e){
let{version:n=0,reservedAt:r=0,state:o="{}"}=t??{};return{time:e*1e3,version:n,reservedAt:r,fence:0,state:JSON.parse(o)}}
function cw({lock:t,change:{from:e,version:n,expires:r,lives:o,state:s}}){let i=JSON.stringify(s);if(Nn(i).length>Qx)throw Xx();
return{unchanged:{version:e.version,reservedAt:e.reservedAt},document:{key:t,version:n,reservedAt:0,expires:r,lives:new Date(
o),state:i}}}function lw(t){if(!tw(t))throw t}function Xx(){return new b("the document of this lock would be larger than\
 15 MB",{hint:"Use a smaller result, or store it elsewhere and return its ID",kind:"too-large",definitive:!0})}var zx=4;function zB(t,e={}){let n=new Fa(t),r=Jx(t),o={sharesProcess:!0,connections:Math.min(zx,r),poolSize:r};return{...$a(
new ja(n,Zx(e)),o,{server:"MongoDB",advice:"Check that it is running, the URL is correct, and a majority of its replica \
set is up"}),transaction:uw,guard:uw}}var JB=Object.freeze({maxPoolSize:2,socketTimeoutMS:1e4,maxIdleTimeMS:6e4});function Jx(t){
return eo(t)?.options?.maxPoolSize||1/0}function Zx(t){$e("mongodb",t,{collection:!0,wakeups:!0});let{collection:e=Gr,wakeups:n}=t;
if(n)throw new TypeError('mongodb() cannot notify waiters, so they poll. Remove "wakeups", or use Redis or PostgreSQL.');
if(typeof e!="string"||!/^(?!system\.)[^$\0.][^$\0]*$/.test(e))throw new TypeError('mongodb() expects "collection" to be\
 the name of a collection, such as "holdfast_locks".');return e}function uw(){throw new TypeError("MongoDB has no guarde\
d transactions. Check the fencing token in your write instead: filter on { fence: { $not: { $gt: lease.fence } } } and s\
et fence to lease.fence.")}var to=class{votes;roundTrip=0;#e=0;#t;constructor(e,n,r,o){let{wait:s,maxRoundTrip:i=1/0}=o,a=r.monotonic(),c=new Promise(
u=>{this.#t=ko(r,s,()=>{this.#e>=n&&u({failure:ke(s)})})}),l=u=>(u.failure||(this.roundTrip=r.monotonic()-a,this.roundTrip<=
i&&this.#e++),u);this.votes=e.map(u=>Promise.race([u,c]).then(l))}end(){this.#t?.cancel()}};var Ba={outcome:"free",left:-1,fence:void 0};async function In(t){try{return{answer:await t()}}catch(e){return{failure:S(
e)}}}var eA=10;function rn(t,e,n=1/0){let r=t.monotonic()+n-Math.min(eA,n/10),o,s,i=!1;return{async decide(a,c){try{return await new Promise(
(l,u)=>{if(s=()=>u(new Error("cancelled")),i)return s();let d=a.map(()=>({})),m=a.length,f=()=>{try{let p=c(d,m);if(p==null)
return;l(p)}catch(p){u(p)}m=0},h=Math.max(0,Math.min(e,r-t.monotonic()));o=ko(t,h,()=>{let p=ke(h);for(let[g,E]of d.entries())
!E.answer&&!E.failure&&(d[g]={failure:p});m=0,f()});let y=p=>g=>{m&&(d[p]=g,m--,f())};a.forEach((p,g)=>{p.then(y(g))})})}finally{
o?.cancel(),s=void 0}},end(){i=!0,s?.()}}}function W(t,...e){return t.flatMap(({answer:n})=>n&&e.some(r=>r===n.outcome)?
[n]:[])}function Se(t){return t.filter(({failure:e})=>e).length}function Dn(t,e){return t.map(({left:r})=>r).sort((r,o)=>o-
r||0)[e-1]??0}function it(t){let e=new Map;for(let o of t)e.set(o,(e.get(o)??0)+1);let[[n,r]=[void 0,0]]=[...e].sort(([,
o],[,s])=>s-o);return{value:n,count:r}}var Ga=class{context;servers;majority;timeoutOf;constructor(e,n,r,o){this.context=e,this.servers=n,this.majority=r,this.
timeoutOf=({ttl:s,commandTimeout:i})=>Math.min(o??Math.max(100,s/10),i)}async decide(e,n,r,o,s){let{background:i}=this.context,
a,c;try{return await n(async l=>{a=rn(i,this.timeoutOf(e),l);let u=this.servers.map((d,m)=>In(()=>r(d,m)));return s&&(c=
new to(u,this.majority,i,s(l))),a.decide(c?.votes??u,(d,m)=>{let f=o(d,m);if(!f&&!m)throw this.outage(d);return f&&{verdict:f,
votes:u,seen:d}})})}finally{a?.end(),c?.end()}}outage(e){let{servers:n,majority:r}=this,o=n.flatMap((c,l)=>{let u=e[l]?.
failure;return u?[{...u,text:Dt(u.text),hint:hr(c,u),position:l}]:[]}),s=o.filter(({retryable:c,endsWait:l})=>!c||l),i=s.
filter(({retryable:c})=>!c),a=o.map(({text:c,position:l})=>`[${l}] ${c}`).join("; ");return new D({kind:"quorum",text:`${o.
length} of ${n.length} servers failed: ${a}`,hint:(s[0]??o[0])?.hint??"",refused:!1,retryable:i.length<=n.length-r,endsWait:s.
length>n.length-r,errors:o.map(({text:c,position:l})=>Object.assign(new Error(c),{position:l})),controlFlow:o.find(({controlFlow:c})=>c)?.
controlFlow})}};var tA=100,nA=1/5,rA=4,oA=1/4,sA=400;function dw(t){return Math.max(t*oA,Math.min(sA,t/2))}function is(t){return W(t,"bu\
sy").map(({value:e=""})=>dt(e))}function Ka(t){let e=is(t);if(it(e).count>t.length/2)return!0;let n=mw(t),{count:r}=it(e.
filter(o=>n.includes(o)));return r>0&&r+Se(t)>t.length/2}function mw(t){return W(t,"busy").map(({value:n=""})=>n).filter(
Es).map(dt)}function fw(t,{token:e,settings:n},r){let o=Math.min(tA,n.commandTimeout*nA),s=Math.max(o,2*r),i=mw(t);return is(
t).filter(l=>!i.includes(l)).every(l=>e<l)?s:rA*s}var hw=({answer:t,failure:e})=>t?t.outcome==="granted":!e?.refused,pw=({answer:t,failure:e})=>!t&&!e,yw=t=>t.flatMap(({answer:e,
failure:n})=>e?.outcome==="granted"&&!n?[e]:[]);function iA(t,e){let n=t.length-e;return Dn(t,n+1)}var Va=class{#e;#t;#n=new Set;#r;#o=!1;constructor(e,n){
this.#e=e,this.#t=n}async attempt(e){let n;this.#o=!1;try{return await e.send(r=>(n=new Du(this.#e,e,this.#t.calledAt,r),
this.#t.waits?n.decide():n.decideWithoutWaiting(r,this.#n)))}catch(r){throw this.#o=!0,r}finally{n?.rounds.end(),this.#r=
n}}hasReleased(){let e=this.#r;return e?.isReleasing?this.#o||e.mayHaveReleased:!1}},Du=class{isReleasing=!1;rounds;#e;#t;#n;#r;#o;#s=[];#i=0;#a=!1;constructor(e,{
claim:n,wantsTimeLeft:r},o,s){let{clock:i}=e.context;this.rounds=rn(i,e.timeoutOf(n.settings),s),this.#e=e,this.#t=n,this.#n=
r,this.#r=he(i),this.#o=e.servers.map(a=>a.acquire(this.#t,r)),this.#o.forEach((a,c)=>{aA(e,{claim:n,calledAt:o},c,a)})}get mayHaveReleased(){
return this.#a||this.#i>0}async decide(e=this.#o){let{majority:n}=this.#e,r=await this.#l(e,yw);this.#s=r;let o=yw(r);if(o.
length<n)return this.#m(this.#d(r,o.length));let s={outcome:"granted",left:Dn(o,n),fence:void 0,...this.#r};if(!this.#t.
settings.fence)return s;let i=Math.max(...W(r,"granted").map(a=>a.fence));return o.filter(a=>a.fence===i).length>=n?{...s,
fence:i}:this.#u(i)}async decideWithoutWaiting(e,n){let{majority:r,context:o}=this.#e,s=yt(this.#t.settings);s&&n.add(this.#t.
token);let i=new to(this.#o,r,o.clock,{wait:dw(e)});try{let a=await this.decide(i.votes);if(a.outcome!=="busy")return a;
let c=await this.#c(i.votes);return is(c).some(l=>n.has(l))?{outcome:"leftover"}:Ka(c)||W(c,"granted").length===0&&!s?a:
{...a,outcome:"split",pause:fw(c,this.#t,i.roundTrip)}}finally{i.end()}}async#c(e){let n=r=>Ka(r)||!r.some(pw);return n(
this.#s)?this.#s:this.rounds.decide(e,r=>n(r)?r:void 0)}#l(e,n){let{servers:r,majority:o}=this.#e;return this.rounds.decide(
e,(s,i)=>{let{length:a}=n(s);if(a>=o)return s;if(a+i>=o)return;let c=r.length-o-Se(s);return c>=0&&i>c&&!Ka(s)?void 0:s})}async#u(e){
let{servers:n,majority:r,context:o}=this.#e,s=he(o.clock),i=this.#o.map((m,f)=>In(async()=>{let{answer:h,failure:y}=await m,
p=h?.outcome==="granted"?await n[f]?.raise(this.#t,e):h;if(y)throw new D(y);return p})),a=m=>W(m,"held").filter(f=>f.fence===
e),c=await this.#l(i,a),l=a(c);if(l.length>=r)return{outcome:"granted",left:Dn(l,r),fence:e,...s};let u=this.#d(c,l.length);
if(u instanceof D||u.outcome==="busy")return this.#m(u);let d=S("the lock expired before the servers agreed on a fencing\
 token");return this.#m(new D(d))}#d(e,n){let{servers:r,majority:o}=this.#e;if(Se(e)>r.length-o)return this.#e.outage(e);
let s=W(e,"busy");if(s.length===0)return{outcome:"leftover"};let i=e.filter(pw).length,a=Math.max(1,o-n-i),c=this.#n?iA(
s,a):-1,l=it(is(e).map(j)).value,u=this.#n&&s.some(d=>d.left<0);return{outcome:"busy",left:c,owner:l,neverExpires:u}}async#m(e){
let n=this.#s,r=this.#e.timeoutOf(this.#t.settings),o={claim:this.#t,purpose:"undo"};this.isReleasing=!0;let s=[],i=!(e instanceof
D)&&e.outcome==="leftover";this.#a=i||W(n,"spent").length>0;for(let[a,c]of this.#e.servers.entries()){if(!hw(n[a]??{}))continue;
this.#i++;let l=this.#o[a],u=c.cleanUpAfter(l,o,r,hw).then(d=>{this.#i--,this.#a||=d});n[a]?.answer&&s.push(In(()=>u))}if(s.
length&&await this.rounds.decide(s,(a,c)=>c?void 0:!0),e instanceof D)throw e;return e}};async function aA({servers:t,context:e},{
claim:n,calledAt:r},o,s){let i=t[o],{answer:a,failure:c}=await s;if(c?.situation!=="overtaken"){if(c&&!a&&!i.isReported){
let l=`quorum server [${o}] failed: ${c.text}`,u=G(i,n.keys.name,"get a vote for lock",{...c,kind:"quorum",text:l});et(e,
n,{during:"acquire",error:u,since:r})}i.isReported=!a}}var cA="granted",lA=3/5,uA=1/3,Mu=t=>e=>({wait:e*lA,maxRoundTrip:e*uA/t});async function gw(t,e,n,r){let{servers:o,majority:s,
context:i}=t,{settings:a,token:c}=e,l=he(i.clock),u=(_,X)=>X||Se(_)>o.length-s?void 0:_,d=_=>_.query(e),m=r?2:1,{verdict:f}=await t.
decide(a,n,d,u,Mu(m)),h=f.map(({answer:_})=>_?.outcome==="held"?_.value:void 0),y=it(h.filter(_=>_!==void 0)),p=y.count>=
s,g=W(f,"free").length>=s,E=h.includes(c);if(g&&!E)return"free";let O=p&&y.value===c;if(r&&!O){if(!await r(n))return E?cA:
"free";if(!p)return"busy"}let C=async(_,X)=>{let lt=f[X]?.failure;if(lt?.situation==="unanswered"&&y.value&&_.take(e,y.value).
catch(()=>{}),lt)throw new D(lt);let Pt=h[X],hs=p&&Pt!==y.value;return Pt===void 0||hs?{...Ba,...l}:_.take(e,Pt)},{verdict:L}=await t.
decide(a,n,C,u);return W(L,"granted","gone","free").length>=s?"granted":"busy"}var dA=({failure:t})=>t!==void 0;async function ww(t,e,n){let{settings:r,token:o}=e.claim,s=u=>u.releaseAndSpend(e),i=e.
purpose==="force"?Mu(1):void 0,{verdict:a,votes:c,seen:l}=await t.decide(r,n,s,mA(t,e),i);for(let[u,d]of t.servers.entries())
d.forgetFreed(o),!l[u]?.answer&&d.cleanUpAfter(c[u],e,t.timeoutOf(r),dA);return a.outcome}function mA({servers:t,majority:e,
context:n},{receipt:r}){return(o,s)=>{let i=o.map(({answer:m})=>m&&Sn(n.clock,m,r)),a=(...m)=>i.filter(f=>f&&m.includes(
f)).length,c=a("freed");if(c>=e)return{outcome:"freed"};if(c+s>=e)return;let l=t.length-a("missing","forced","unrecorded")<
e,u=a("freed","gone","missing");if(u>=e)return{outcome:l?"missing":"gone"};if(!(u+s+Se(o)>=e&&!l))return{outcome:a("forc\
ed")>0?"forced":"unrecorded"}}}function bw(t,e){let{servers:n,majority:r,timeoutOf:o}=t,{clock:s}=t.context;return{quorum:t,servers:n,handlesLateResponses:!0,
check({ttl:i,minHold:a,fair:c,isShared:l,steal:u}){if(c)throw new w('A quorum does not support "fair", because independe\
nt servers cannot agree on an order. Use a single server.');if(u||l)throw new w(`A quorum does not support ${u?'"steal"':
'"limit", "weight" or mode: "shared"'}, because independent servers cannot agree on the holders. Use a single server.`);
typeof i=="number"&&e&&i>e&&R(i===a?"minHold":"ttl",i,`at most the quorum's "maxTtl" (${e} ms)`)},begin:i=>new Va(t,i),async extend(i,a){
let{claim:c,ttl:l}=i,{settings:u}=c,d=he(s);function m(p){p.forEach(async(g,E)=>{let{answer:O}=await g;if(!l||O?.outcome!==
"gone"||!O.serverTime)return;let C=Math.floor(Ht(l)-qt(s,d)),L=O.serverTime+C*1e3;C>0&&await n[E]?.repair(i,L,o(u))})}let f=p=>{
let g=W(p,"held");if(g.length>=r)return{...g[0],left:Dn(g,r),...d};let E=W(p,"forced","busy","gone");return E.length<=n.
length-r?void 0:{...W(p,"forced")[0]??W(p,"busy")[0]??E[0],...d}},{verdict:h,votes:y}=await t.decide(u,a,p=>p.extend(c,l),
f);return h.outcome==="held"&&m(y),h},release:(i,a)=>ww(t,i,a),async query(i,a,c=!0){let l=he(s),u=(d,m)=>{let f=fA(d,m,
r,c);return f&&{...f,...l}};return(await t.decide(i.settings,a,d=>d.query(i),u)).verdict},force:(i,a,c)=>gw(t,i,a,c),async*scan(i,a){
let c=[];for(let l of n)try{yield*l.scan(i,a),c.push({})}catch(u){c.push({failure:Ue(l.transport,Object(u).cause??u)})}if(Se(
c)>=r)throw G(t,i,"list locks with prefix",t.outage(c).failure)}}}function fA(t,e,n,r){let o=W(t,"held"),{value:s="",count:i}=it(
o.map(m=>m.value));if(i+e+Se(t)<n)return Ba;if(i<n)return;let a=o.filter(m=>m.value===s),c=a.map(m=>m.fence),l=it(c),u=l.
count<n,d=u&&l.count+e>=n;if(!(r&&d))return{outcome:Es(s)?"kept":"held",left:Dn(a.map(hA),n),fence:u?void 0:l.value,disputedFences:u?
c:[],owner:j(s)}}var hA=({left:t})=>({left:t<0?1/0:t});var Qa=class{until;#e;#t;#n;#r;#o;#s=!0;constructor(e,n,r){this.until=e.background.monotonic()+r.timeout+r.request.claim.
settings.ttl,this.#e=e,this.#t=n,this.#n=r,this.#r=this.#i()}async#i(){let e=this.#t,{request:n,timeout:r,isNeeded:o}=this.#n;
try{let s=await this.#a(r);if(this.#s=!1,!o(s))return!1;if(!s.answer&&e.isOverloaded()&&(s=await this.#a(n.claim.settings.
ttl)),s.answer)return o(s)&&await Ne(this.#e,n,{servers:[e]}),!0;e.releaseIfGranted(n),e.isOverloaded()||await e.cleanUpAsPending(
n)}catch{}return!0}#a(e){return this.#o=rn(this.#e.background,e),this.#o.decide([this.#n.vote],([n],r)=>r?void 0:n)}settled(){
return this.#r}end(){this.#o?.end(),this.#s&&this.#t.releaseAndSpend(this.#n.request).catch(()=>{})}};var pA=1e3,yA=64,Ew=t=>t(1/0),$u=({fence:t,recordTtl:e})=>t?e:void 0,Ya=class{transport;isReported=!1;#e;runner;#t;#n=new WeakMap;#r=new Set;#o=new Set;#s=new WeakMap;#i;#a=0;#c=-1/0;constructor(e,n,r){
this.#t=r,this.transport=e,this.#e=n,this.runner=new Gt(e,n.clock,cl)}#l(e,{keys:n},r){return this.runner.script(Ew,e,[n.
lock,n.record],r)}#u(e){let n=this.#n.get(e)??{};return this.#n.set(e,n),n}#d(e){let n=this.#n.get(e)?.release;n&&!this.#e.
isClosed&&Ne(this.#e,n,{servers:[this]})}#m(e,n){let[r,o]=e.split(" ");if(!r||!o)return;let s=this.#e.clock.monotonic(),
i=(this.transport.nodes?.()??[]).length>1;this.#i!==void 0&&this.#i!==r&&!i&&(this.#c=this.#a),this.#i=r,this.#a=s;let a=Math.
max(0,Math.min((Number(o)-1)*1e3,s-this.#c));return a>=n?void 0:{kind:"unavailable",text:`it started ${Math.round(a/1e3)}\
 s ago and may have lost a lock`,hint:`Its vote counts once it has been running for "maxTtl" (${n} ms)`,refused:!1,retryable:!0}}async acquire(e,n){
let{token:r,settings:o}=e,s=this.#t??o.ttl;try{let i=await this.#l("quorum-acquire",e,{token:r,ttl:o.ttl,recordTtl:$u(o),
wantsTimeLeft:n,wantsUptime:s>0});if(i.outcome!=="granted")return{answer:i};if(this.#d(e),o.fence!==!!i.fence)throw V([i.
outcome]);let a=this.#m(i.run,s);return a?{answer:i,failure:a}:{answer:i}}catch(i){return{failure:S(i)}}}extend(e,n){return this.#l(
"quorum-extend",e,{token:e.token,ttl:n})}raise(e,n){let{token:r,settings:o}=e,{recordTtl:s}=o;return this.#l("quorum-rep\
air",e,{token:r,recordTtl:s,fence:n,ttl:void 0,deadline:void 0})}async repair({claim:e,ttl:n,fence:r=0,isActive:o},s,i){
let{token:a,settings:c}=e,{background:l,cleanUps:u,isClosed:d}=this.#e,m=this.#u(e);if(m.release||d||!o())return;let f=rn(
l,i),h=In(()=>this.#l("quorum-repair",e,{token:a,ttl:n,recordTtl:$u(c),fence:r,deadline:s})),y=f.decide([h],(g,E)=>E?void 0:
g).catch(()=>{}),p={until:l.monotonic()+i,settled:()=>y,end:f.end};m.repair=p,u.add(p,l.monotonic()),h.then(({answer:g})=>{
g?.outcome==="held"&&m.repair!==p&&this.#d(e)}),await y,u.delete(p),m.repair===p&&(m.repair=void 0)}releaseIfGranted(e){
this.#u(e.claim).release=e}async releaseAndSpend(e){let{claim:n}=e,{token:r}=n,o=this.#u(n);o.release=e;let{repair:s}=o;
if(s){let{background:a}=this.#e,c=Math.max(1,s.until-a.monotonic());await M(a,c,s.settled()).catch(()=>{o.repair=void 0})}
let i=await vo(this,e.receipt,a=>this.#f(e,a));return i.outcome==="freed"&&this.#h(r),this.#r.has(r)&&i.outcome!=="force\
d"?{...i,outcome:"freed"}:i}#f(e,n){let{keys:r,token:o,settings:s}=e.claim,i={token:o,keepFor:e.keepFor?.()??0,recordTtl:$u(
s)},a=Rn([r.lock,r.record],n);return this.runner.script(Ew,"quorum-release",a,{...i,receiptMode:n?.mode})}#h(e){let n=this.#r.
add(e),[r]=n;n.size>pA&&n.delete(r)}forgetFreed(e){this.#r.delete(e)}async release(e,n){return(await n(()=>this.releaseAndSpend(
e))).outcome}cleanUpAfter(e,n,r,o){let{background:s,cleanUps:i}=this.#e,a=s.monotonic(),c=new Qa(this.#e,this,{vote:e,request:n,
timeout:r,isNeeded:o});return i.add(c,a),c.settled().then(()=>i.delete(c)),ne(n.claim.settings.waitUntil,c.settled())}isOverloaded(){
let e=this.#e.background.monotonic();for(let n of this.#o)n.until<e&&this.#o.delete(n);return this.#o.size>=yA}async cleanUpAsPending(e){
let{claim:n}=e,r=this.#s.get(n.keys);if(r!==void 0&&!await r){this.releaseAndSpend(e).catch(()=>{});return}let{ttl:s,commandTimeout:i}=n.
settings,a={until:this.#e.background.monotonic()+s+i},c=Ne(this.#e,e,{servers:[this]});this.#o.add(a),this.#s.set(n.keys,
c),await c,this.#o.delete(a),this.#s.delete(n.keys)}query(e){return this.#l("quorum-query",e,{})}async take(e,n){let{token:r,
settings:o}=e,{ttl:s,recordTtl:i}=o,a=await this.#l("force",e,{token:r,ttl:s,recordTtl:i,expected:n});return a.outcome===
"granted"&&this.#d(e),a}scan(e,n){return this.runner.scan(e,n)}};function dK(t,e){(!Array.isArray(t)||!t.length)&&He("The first argument of quorum()",t,"a non-empty array of adapters");
let n=t.map(ps),r=n.length;if(new Set(n).size<r)throw new w("The same adapter was passed to quorum() twice, so it would \
have two votes. Remove the duplicate.");let o=Te(e??{},"options",["quorum","timeout","maxTtl"]),s=Math.floor(r/2)+1,{quorum:i=s}=o;
(!Number.isInteger(i)||i<s||i>r)&&R("quorum",i,`an integer from ${s} (the majority) to ${r}`);let a=o.timeout===void 0?void 0:
I("timeout",o.timeout,1,1/0),c=o.maxTtl===void 0?void 0:I("maxTtl",o.maxTtl,0,1/0);return{size:r,majority:i,holdfastVersion:q,
open:l=>{let u=n.map(d=>new Ya(d,l,c));return bw(new Ga(l,u,i,a),c)}}}var Mn=class extends Error{name="SingleFlightError";code="FAILED";lockName;constructor(e,n){super(`Another caller failed\
 to compute ${JSON.stringify(e)}.`,n),this.lockName=e}static[Symbol.hasInstance](e){return Object(e).name==="SingleFligh\
tError"&&Object(e).code==="FAILED"}};var no=class{sharesFailures;longestPause;endsAtFirstFence;resultsAfter;failuresAfter;callsAtLastRead;callsAtLastBusy;hasFoundHistory=!1;#e;constructor({
sharesFailures:e,longestPause:n,endsAtFirstFence:r,resultsAfter:o,calls:s}){this.sharesFailures=e,this.longestPause=n,this.
endsAtFirstFence=r,this.resultsAfter=o,this.failuresAfter=o===0?void 0:o,this.#e=s}accepts({outcome:e,fence:n=0}){return e===
"kept"&&n>(this.resultsAfter??0)}onRequest(){this.callsAtLastRead=this.#e()}onBusy(){this.callsAtLastBusy=this.callsAtLastRead}onFence(e){
this.failuresAfter??=e,this.resultsAfter??=e}};var gA={...Co,...al};function on({transport:t,clock:e}){return new Gt(t,e,gA)}function $n({fence:t,result:e}){return{outcome:"served",fence:t,result:e}}var wA=2,Xa=class{#e;#t;#n;#r;#o;#s=!1;#i=!1;#a=0;#c;constructor(e,n,r){
this.#r=e,this.#e=n,this.#t=on(n.runner),this.#n=r}get tag(){return this.#e.tag&&":0"}get longestPause(){return this.#c?.
longestPause??1/0}#l=e=>{this.#c&&e===or||(e&&this.#a++,this.#s=!0,this.#i=!1,this.#r.wake())};leave(){return this.#o?.delete(
this.#l),this.#o=void 0,this.#c?.leave?.()}async attempt(e){if(!this.#c||this.#s)return this.#u(e);let n=await this.#c.attempt(
e);if(n.outcome!=="granted")return n;let r=await this.#u(e);return r.outcome==="busy"?{outcome:"spent"}:r}async#u({claim:e,
wantsTimeLeft:n,send:r}){let o=this.#r,{keys:s,settings:i,token:a}=e,{sharesFailures:c,resultsAfter:l,failuresAfter:u}=this.#n;
o.waits&&this.tag&&i.fair!==!1&&(this.#o??=this.#e.channels.listen(Cs(s.lock),this.#l)),this.#s=!1,this.#n.onRequest();let d=await this.#t.
script(r,"flight-acquire",fn(s),{token:a,ttl:i.ttl,recordTtl:i.recordTtl,wantsTimeLeft:n,resultsAfter:l,failuresAfter:c?
u:void 0}),{outcome:m,fence:f}=d;if(m==="kept"&&this.#i&&this.#o?.resubscribe(o),this.#i=!1,m==="kept"||m==="failed")return $n(
d);if(m==="granted"&&!f)throw V([m]);return m==="granted"&&(this.#n.hasFoundHistory=d.owner===xr),m==="granted"||m==="sp\
ent"?{...d,outcome:m}:this.#d(d,{wantsTimeLeft:n})}#d(e,{wantsTimeLeft:n}){let r=this.#n;if(r.onBusy(),r.onFence(e.fence??
0),r.endsAtFirstFence)return $n(e);let o=e.outcome==="flying";o&&this.#m&&(this.#c??=this.#e.begin(this.#r)),this.#c&&this.#r.
wake();let{left:s,owner:i}=e,a=o?this.#f():void 0;return{outcome:"busy",left:s,owner:i,neverExpires:n&&s<0,pause:a}}get#m(){
let{sharesProcess:e,wakeups:n}=this.#e.transport,r=!e&&!n?.independent;return!!this.#o&&(r||this.#a>=wA)}#f(){let e=this.#o;
if(e?.subscribe(this.#r),!!e?.isSubscribed)return this.#i=!this.#s&&!this.#c,Math.min(e.heartbeat,this.#n.longestPause)}};var bA=t=>t(1/0),EA={replies:{outcomes:["free"]}},kA=(t,e)=>t.fence===e.fence&&t.result===e.result,za=class{readsWithGrant=!1;storesWithRelease=!1;#e;#t;#n;#r=!1;constructor(e,n){
this.#e=e,this.#t=e.quorum,this.#n=n}begin(e){let n=this.#e.begin(e);return{attempt:o=>this.#o(o,n),hasReleased:()=>this.#r||
!!n.hasReleased?.()}}async#o(e,n){let{claim:r,send:o}=e,s=this.#n;this.#r=!1,s.onRequest();let i=await(s.resultsAfter===
void 0?this.#a(r,o):this.read(r,o)).catch(()=>{});if(i)return i;let a=await n.attempt(e);if((a.outcome==="busy"||a.outcome===
"split")&&s.onBusy(),a.outcome!=="granted")return a;let c=s.resultsAfter!==void 0,l;try{l=await this.read(r,o)}catch(u){
throw this.#s(r),u}return!c||!l||l.result===void 0&&s.callsAtLastBusy===void 0?a:(this.#s(r),l)}#s(e){this.#r=!0,Ne(this.#t.
context,{claim:e,purpose:"undo"})}#i({runner:e},n,{keys:r},o,s){return on(e).script(bA,n,fn(r),o,s)}async#a(e,n){let{majority:r}=this.#t,
o=a=>this.#i(a,"flight-query",e,{wantsFence:!0},EA),s=a=>{let c=a.flatMap(({answer:l})=>l?.fence??[]);return c.length<r?
void 0:{lastFence:Math.max(...c)}},{lastFence:i}=(await this.#t.decide(e.settings,n,o,s)).verdict;this.#n.onFence(i)}async read(e,n){
let{servers:r,majority:o}=this.#t,s=this.#n,i=m=>this.#i(m,"flight-query",e,{wantsFence:!1}),a=(m,f)=>{let h=m.flatMap(({
answer:O})=>O?.fence?[O]:[]),y=O=>h.filter(C=>kA(O,C)).length,[p]=h.sort((O,C)=>y(C)-y(O)),g=p?y(p):0;if(g>=o)return{found:p,
copies:[p]};if(g+f>=o)return;if(Se(m)>r.length-o)throw this.#t.outage(m);return m.filter(({answer:O})=>O).length<o?void 0:
{found:s.chooseCopy?.(h),copies:h}},{found:c,copies:l}=(await this.#t.decide(e.settings,n,i,a)).verdict;if(s.hasFoundHistory=
l.some(({result:m=""})=>En(m)),c&&s.accepts(c))return $n(c);let u=c?.fence??0,d=s.sharesFailures&&u>(s.failuresAfter??1/0);
return s.onFence(Math.max(0,...l.map(m=>m.fence??0))),c?.outcome==="failed"&&d?$n(c):void 0}async store(e,{value:n,ttl:r},o){
let{servers:s,majority:i}=this.#t,a={token:e.token,resultTtl:r,result:n},c=u=>this.#i(u,"flight-store",e,a).catch(d=>{throw $s(
S(d),n)}),{verdict:l}=await this.#t.decide(e.settings,o,c,u=>{let d=W(u,"held").length>=i,m=W(u,"gone").length>s.length-
i;return d||m?{isStored:d}:void 0});return l.isStored}async storeByRelease(e,n){let r=n();return r?await this.#c(e,r)?{}:
(r.instead&&await this.#c(e,r.instead),{needsTimelyRelease:!0}):{}}async#c(e,n){let{clock:r}=this.#t.context,{commandTimeout:o}=e.
settings,s=r.monotonic()+Math.min(e.left()/2,o),i={store:this.#e,clock:r,name:e.keys.name,commandTimeout:o,until:s};try{
return await We(i,"store the result of",a=>this.store(e.claim,n,a)),!0}catch(a){return e.emit({type:"failed",during:"rel\
ease",error:a}),!1}}};async function Rw(t,e,n){let r,o=i=>{let a=S(i);if(!a.refused||a.retryable)throw i;r??=a},s=await kw(t,e,n).catch(o);return n.
instead&&(s??=await kw(t,e,n.instead).catch(o)),s??=await t.run(e.send,e.name,e.keys,e.args),r&&n.refused?.(r),s}async function kw(t,{
name:e,keys:n,args:r,send:o},{value:s,ttl:i}){let a=e==="queue-release"?"result-queue-release":"result-release",[c]=n,l=uf(
r,{resultTtl:i,result:s});try{let{outcome:u,...d}=await t.run(o,a,[...n,Ft+c],l);if(u==="refused")throw new b(`${d.reason}`,
{definitive:!0});return{...d,outcome:u}}catch(u){throw $s(Ue(t.transport,u),s)}}var Ja=class{readsWithGrant=!0;storesWithRelease=!0;#e;#t;constructor(e,n){this.#e=e,this.#t=n}begin(e){return new Xa(e,
this.#e,this.#t)}async read({keys:e},n){let o=await on(this.#e.runner).script(n,"flight-query",fn(e),{wantsFence:!1});return this.#t.
accepts(o)?$n(o):void 0}async store({keys:e,token:n},{value:r,ttl:o},s){return(await on(this.#e.runner).script(s,"flight\
-store",fn(e),{token:n,resultTtl:o,result:r})).outcome==="held"}async storeByRelease(e,n){return{sendWithResult:o=>{let s=n();
return s&&Rw(on(this.#e.runner),o,s)},needsTimelyRelease:!!n()}}};function Fn({store:t},e){return t.servers?new za(t,e):new Ja(t,e)}var Sw=["keep","encode","decode","onFailure","fresh","accept","share"],as=30*864e5,RA=1e3,Fu=6e4,SA=1e4;function TA(t){return OA(
t),t===void 0?"":JSON.stringify(t)}function OA(t){if(!("bodyUsed"in Object(t)))return;let{status:e}=t;if(e>=400)throw new w(
`The callback of singleFlight() returned a Response with status ${e}, so nothing was stored. Throw unless response.ok is\
 true, or return the status to store it.`)}var xA=t=>t===""?void 0:JSON.parse(t);function Tw(t){let{keep:e,encode:n=TA,decode:r=xA,
fresh:o=!1,onFailure:s=o?"fail":"retry",accept:i=()=>!0,share:a,...c}=t??{};s!=="retry"&&s!=="fail"&&R("onFailure",s,'"r\
etry" or "fail"');for(let[p,g]of Object.entries({encode:n,decode:r,accept:i}))typeof g!="function"&&R(p,g,"a function");
for(let[p,g]of Object.entries({fresh:o,share:a??!0}))typeof g!="boolean"&&R(p,g,"a boolean");xw(c);let l=s==="fail",u=typeof e==
"function"?void 0:_A(e),m=u===void 0||u>SA?t.onFailure==="fail":l,f=o&&t.onFailure===void 0,h=AA(u,{storesFailures:m});return{
encode:n,decode:r,accept:i,fresh:o,share:a,sharesFailures:l,storesFailures:m,excusesAbort:f,ttlOf:p=>u??vA(e(p)),pause:h}}
function Ow(t){return xw(t),{encode:()=>"",decode:()=>{},accept:()=>!0,ttlOf:()=>0,fresh:!0,deletesHistory:!0,share:!1,sharesFailures:!1,
storesFailures:!1,excusesAbort:!1,pause:1/0}}function AA(t,{storesFailures:e}){return Math.min(t===void 0?RA:(t||as)/2,e?
Fu/2:as)}function xw({fence:t,fair:e}){if(t===!1)throw new w("singleFlight does not support fence: false, because it ord\
ers results by fencing token.");if(e===!0)throw new w("singleFlight does not support fair: true. All waiters get the sam\
e result, so remove the option.")}function vA(t){if(Number.parseFloat(`${t}`)<0)return 0;let e=typeof t=="string"?Nt(t):
t;return typeof e=="number"&&e>as?as:I("keep",Number.isFinite(e)?Math.floor(e):t,0,1/0)}function _A(t){if(t===void 0)throw new w(
'"keep" is required: how long to cache the result, such as "5m" (at most 30 days).');return hn("keep",t),I("keep",t,0,as)}function Za({store:t},e,n){let r=G(t,e.keys.name,"store the result of",n);e.emit({type:"failed",during:"release",error:r})}var CA=1e3;function Uu({began:t,settings:e}){return t+e.wait-Math.min(CA,e.wait/4)}var qu=class{leader;retrying=new Set;failing=new Set;waitersLike(e){
return e.sharesFailures?this.failing:this.retrying}share(e){if(!e)return;let n="text"in e||e.isOutage;for(let r of n?[this.
retrying,this.failing]:[this.failing]){for(let o of r)o(e);r.clear()}}},Aw=new WeakMap;function vw(t){let e=Aw.get(t)??new Hu(
t);return Aw.set(t,e),e}var Hu=class{calls=0;#e;#t=new Map;constructor(e){this.#e=e}async joinOrLead(e,n,r){let o=Uu(n);
for(await void 0;;){let s=this.#t.get(e)??new qu;this.#t.set(e,s);try{if(this.#e.isClosed)throw ye();let i=o-this.#e.clock.
monotonic(),{leader:a}=s;if(!a)return this.#n(e,s,n,r);if(i<=0)return r();let c=await PA(this.#e,n.settings,i,s.waitersLike(
n));n.sawHolder(s.leader?.holder??a.holder);let l=LA(n,c);if(l)return l}catch(i){throw this.#r(e),i}}}async#n(e,n,r,o){let s=!0,
i=l=>{if(!s)return;s=!1,n.leader=void 0,n.share(l);let u=this.#t.get(e)??n;if(this.#t.set(e,u),u!==n)for(let d of[...n.retrying,
...n.failing])d(void 0);this.#r(e)},a=()=>{s&&this.#t.get(e)===n&&this.#t.delete(e)};n.leader=r;let c;try{return c=await o(
{resign:i,stopAdmitting:a}),c}finally{i(c)}}#r(e){let n=this.#t.get(e);if(!n||n.leader)return;let[r]=n.retrying.size?n.retrying:
n.failing;r?r(void 0):this.#t.delete(e)}};function LA(t,e){if(e&&!(t.number>(e.lastCallServed??1/0))){if("text"in e)return{
text:e.text,fence:e.fence};if("thrown"in e&&e.isOutage)return{thrown:e.thrown};if("thrown"in e&&t.sharesFailures)return{
thrown:t.errorFor(e.thrown)}}}async function PA(t,{signal:e},n,r){let{promise:o,resolve:s}=pe();r.add(s);let{clock:i}=t;
try{return await yr(t,e,i.monotonic()+n,a=>M(i,n,o,a).catch(()=>{}))}finally{r.delete(s)}}var NA=1,ec=class{settings;began;number;isUnconfirmed=!1;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,n,r,o){let{store:s,clock:i}=e;
this.#e=e,this.#t=n,this.#n=o,this.#r=vw(e),this.#o=new Wt(e,r),this.#s=o.share??(s.servers??[s]).every(({transport:a})=>a?.
sharesProcess),this.settings=r,this.began=i.monotonic(),this.number=++this.#r.calls}get holder(){return this.#i?.holder}sawHolder(e){
e&&(this.#i={holder:e})}get sharesFailures(){return this.#n.sharesFailures}errorFor(e){return e instanceof Mn?e:new Mn(this.#t.
name,{cause:e})}run(e){return this.#n.fresh?this.#c(e):this.#l(e)}async#c(e){this.#a=gr(this.#e,this.began+this.settings.
wait);try{return await this.#l(e)}finally{this.#a()}}async#l(e){let n=this.#n.fresh?void 0:0;for(;;){let r=await this.#m(
e,n);if("thrown"in r)throw r.thrown;if("result"in r)return r.result;let o="text"in r?await this.#u(r.text):void 0;if(o)return o.
result;this.#d&&this.sawHolder(this.holder??{}),n=r.fence}}async#u(e){let{decode:n,accept:r,fresh:o}=this.#n;if(En(e)){if(o)
return;throw IA(this.#t.name)}let s=await n(e);return await r(s)?{result:s}:void 0}get#d(){return this.settings.wait>0&&
this.#e.clock.monotonic()>Uu(this)}#m(e,n){let r=o=>this.#f(e,n,o);return!this.#s||n===void 0?r():this.#r.joinOrLead(`${n}\
 ${this.settings.maxOutage} ${this.#t.lock}`,this,r)}async#f(e,n,r){let o=this.#y(n),s=Fn(this.#e,o),i=this.#g(o,s);this.#i=
i.report;let a;try{a=await tt(i)}catch(l){if(i.report.hasReachedLimit)return{thrown:l,isOutage:!0};throw l}if(a.outcome===
"served")return this.#b(a,o);let c=Ge.granted(this.#e,i,a);return this.sawHolder({owner:this.settings.owner}),this.#h(c,
r),await this.#p(e,{hold:c,flight:o,results:s,leadership:r,after:n})}#h(e,n){e.signal().addEventListener("abort",()=>{e.
loss&&(n?.resign(),this.#a?.())})}async#p(e,n){let{hold:r,flight:o,results:s,leadership:i}=n,{outcome:a,stored:c}=await this.#k(
e,n);a.lastCallServed=this.#r.calls;let u=o.hasFoundHistory&&!this.#n.deletesHistory?void 0:c,d=await s.storeByRelease(r.
first,()=>wr(r.signal())?void 0:u),m=await r.releaseQuietly(d);if(m&&"text"in a)throw Qs(m,a.result);return(m||this.#w)&&
"thrown"in a&&i?.resign(),this.isUnconfirmed=s.storesWithRelease?!r.isFreed:!!d.needsTimelyRelease,a}get#w(){return this.#n.
excusesAbort&&!!this.settings.signal?.aborted}#y(e){let{sharesFailures:n,pause:r}=this.#n,o=!!this.#e.store.servers,i=this.#s&&
!o&&this.settings.wait>0&&e===void 0;return new no({sharesFailures:n,longestPause:r,endsAtFirstFence:i,resultsAfter:e,calls:()=>this.#r.
calls})}#g(e,n){let r={calledAt:this.began,holder:this.holder,outageLimit:this.#o,beginWait:o=>n.begin(o),longestPause:e.
longestPause};return new Ie(this.#e,this.#t,this.settings,r)}#b(e,n){let r=e.fence;return e.result!==void 0?{text:e.result,
fence:r,lastCallServed:n.callsAtLastRead}:n.endsAtFirstFence?{fence:r}:{thrown:new Mn(this.#t.name),lastCallServed:n.callsAtLastBusy}}async#k(e,{
hold:n,leadership:r,after:o}){let{encode:s,decode:i,ttlOf:a,storesFailures:c}=this.#n,l=n.first.fence,u=o===0?void 0:{ttl:NA,
value:tf(l)},d=m=>Za(this.#e,n.first,m);n.onEnd=()=>r?.stopAdmitting();try{let m=await DA(e,n),f=await s(m);qe(f,1/0)||He(
'The result of "encode"',f&&Object(f),"a well-formed string");let h={text:f,fence:l,result:await i(f)},y=a(m);return y===
0?{outcome:h,stored:u}:{outcome:h,stored:{ttl:y,value:mi(l,f),refused:d,instead:u}}}catch(m){let f={thrown:Ys(m,wr(n.signal()))};
return c?this.#e.isClosed?{outcome:f,stored:void 0}:this.#w?{outcome:f,stored:void 0}:{outcome:f,stored:{ttl:Fu,value:ef(
l),refused:d}}:{outcome:f,stored:void 0}}finally{n.onEnd=void 0}}};function IA(t){return new w(`The lock ${JSON.stringify(
t)} belongs to a scheduled job, whose history is stored as its result. Give singleFlight() another name, or if the job n\
o longer exists, call deleteResult().`,{lockName:t})}async function DA(t,e){try{return await t(gn(e))}catch(n){throw Kc(
e,n),n}}var MA='Every caller gets the result. To skip the work instead, use request() with "skipIfHeld".';async function NV(t,e,n,r){
Ns("singleFlight",n,["skipIfHeld","ifAvailable"],MA);let o=je(t,"singleFlight");if(typeof n=="function")throw new w('Opt\
ions with "keep" go before the callback: singleFlight(locks, name, { keep: "5m" }, compute).');return typeof r!="functio\
n"&&R("compute",r,"a function"),Oo(n),await _w(o,e,n,Tw(n),r).result}async function IV(t,e,n){let r=je(t,"deleteResult");
Oo(n);let{call:o,result:s}=_w(r,e,n,Ow(n??{}),()=>{});if(await s,!o.isUnconfirmed)return;let i=S("the release was not co\
nfirmed");throw G(r.context.store,e,"delete the result of",{...i,hint:"Call deleteResult again"})}function _w({context:t,
settingsFor:e,keysFor:n,watch:r},o,s,i,a){let c=e({...s,fence:!0},{heldBy:"callback",extraOptions:Sw});if(c.isShared||c.
steal)throw new w('singleFlight does not support "limit", "weight", "mode" or "steal", because one caller computes the r\
esult for all.');let l=new ec(t,n(o),c,i),u=r?r(o,a,d=>l.run(d),"served",c):l.run(a);return{call:l,result:ne(c.waitUntil,
u)}}var Wu=45e3,ju={maxOutage:1/0,maxAttempts:1/0,retry:{min:200,max:Wu,factor:1.5,jitter:.5},minHold:0,renew:!0,fence:!0,fair:!1,
mode:"exclusive",limit:1,steal:!1};function Bu(t,e,n,r,o){let{context:s,settingsFor:i,keysFor:a,watch:c}=je(t,e);typeof o!=
"function"&&R("job",o,"a function");let l=i({...r,...ju},{heldBy:"callback"});return{context:s,keys:a(n),settings:{...l,
defaultRetry:l.retry},work:o,watch:c}}function Cw(t,e){if(zs(e)&&e.status>=400)throw De(()=>e.body?.cancel())(),new w(`T\
he job returned a Response with status ${e.status}, so its run has not finished. If you expect that status, return somet\
hing else.`,{lockName:t});let n=Xs(e);if(n&&!Be(e,"connect"))throw new w(`The job returned ${n}, whose work never starts\
, so its run has not finished. Await that work in the job.`,{lockName:t})}var Ve=1e3,ue=6e4,qn=36e5,Hn=1/0,Un=32*864e5,cs=ue,Wn=({start:t,end:e})=>e-t,oo=({start:t,end:e},n)=>n>=t&&n<e;function ls(t,e){
return t.end-e<=tc(Wn(t)/240,250,ue)}function Lw(t,e){return t.end-e<=Math.min(Wn(t)/4,ue)}function Pw(t){return tc(Wn(t)/
4,ue,61*ue)}var we=t=>new Date(t),jn=t=>we(t).toISOString(),tc=(t,e,n)=>Math.min(Math.max(t,e),n);var Gu=20,$A=10*Ve,Nw={maxPause:qn,maxStarts:12},FA='has failed, and was not started again. To repeat a failed run, pass\
 "repeatable": true.',qA='has already happened, and "cron" is not due again yet. Check that "cron" and "timeZone" match \
the trigger. To run the job by hand, use request().',Ct={runs:[]};function nc(t,e){if(e===void 0)return Ct;let n=di(e);if(n)
return n;throw new w(`The lock ${JSON.stringify(t)} has a result that is not the history of a scheduled job. Give the jo\
b a name that singleFlight() does not use.`,{lockName:t})}function Iw(t,e){let n=Mw(t,e);return!n||!$w(e,n)?e:e.next??e}
function Dw(t,e){let{occasion:n}=e,r=Mw(t,n);if(r&&!HA(r,e)){if(t.failedAt!==void 0&&r===Lt(t)&&!n.schedule)throw Ku(e,r.
scheduledAt,FA);if($w(n,r))throw Ku(e,r.scheduledAt,qA);return}if(!UA(t,e)){if(r)return GA(t,r,e);if(jA(t,e)){if(n.schedule?.
isLate)throw BA(e);return WA(t,e),{scheduledAt:n.time,repeats:0}}}}function Mw({runs:t},{time:e,period:n}){return t.findLast(
({scheduledAt:r})=>n?oo(n,r):r===e)}function HA(t,{occasion:e,isOwn:n}){return t.finishedAt!==void 0||e.schedule?.isLate?
!1:e.repeatable||n(t)}function $w({period:t,triggeredAt:e},{startedAt:n}){return!t||e===void 0?!1:e-n>Pw(t)}function Ku({
name:t},e,n){let r=`The run of ${JSON.stringify(t)} at ${jn(e)} ${n}`;return new w(r,{lockName:t})}function UA(t,{occasion:{
period:e},now:n}){return!!e&&Vu(t,n).some(({scheduledAt:r})=>r>=e.end)}function Vu({runs:t},e){return t.filter(({scheduledAt:n})=>n<=
e+cs)}function WA({runs:t},e){if(t.length<Gu)return;let{time:n}=e.occasion,{scheduledAt:r}=t[0];if(n>r)return;let o=r>e.
now?"All of them lie in the future. If this instance's clock is right, another was ahead, so forget them with deleteResu\
lt().":"Run the job with request() if you are sure that it has not.";throw Ku(e,n,`precedes the ${Gu} runs on record, so\
 it may have happened already. ${o}`)}function jA(t,{occasion:{time:e,schedule:n},now:r}){if(!n?.isNew)return!0;if(t.next!==
void 0)return e>=t.next;let o=Vu(t,r).at(-1)?.scheduledAt;return o!==void 0&&n.expression.periodAt(o).start===o}function BA({
name:t,occasion:{time:e},now:n}){return new ut(`The run of ${JSON.stringify(t)} at ${jn(e)} is not on record, and this p\
rocess was down, paused or busy for too long to start it. To make up for it, unless another instance does, call runSched\
uled() with the same "cron". A longer "wait" allows a later start.`,{lockName:t,waited:n-e,attempts:0,holder:void 0})}function GA(t,e,{
occasion:{schedule:n,period:r},isOwn:o}){let{scheduledAt:s,startedAt:i}=e,a=e===Lt(t)?t.repeats??0:0;if(o(e))return{scheduledAt:s,
repeats:a};let c=a+1;if(!n)return{scheduledAt:s,repeats:c};let u=n.isNew&&!n.hasStarted&&c<Nw.maxStarts?Nw.maxPause:1/0;
return{scheduledAt:s,repeats:c,notBefore:i+Math.min(Qu(a,r),u)}}function Qu(t,e){return Math.min($A*3**t,Math.max(e?Wn(e)/
4:0,qn))}function Lt({runs:t}){return t.toSorted((e,n)=>n.fence-e.fence)[0]}function Fw(t,e,n){let r=Lt(t);return!r||(r.
finishedAt??t.failedAt)!==void 0?void 0:r.startedAt<=e+cs&&e-r.startedAt<n?r:void 0}function qw(t,e,n){return Vu(t,n).some(
({scheduledAt:r,finishedAt:o})=>r>=e&&o!==void 0)}function Hw(t,e){return[...t.filter(({scheduledAt:o})=>o!==e.scheduledAt),
e].sort((o,s)=>o.scheduledAt-s.scheduledAt).slice(-Gu)}var us=class extends no{constructor(){super({sharesFailures:!1,longestPause:1/0,endsAtFirstFence:!1,resultsAfter:0,calls:()=>0})}},
so=class extends us{known;learn({fence:e,result:n}){this.resultsAfter=e,this.known=n}accepts(e){return e.outcome==="kept"&&
e.fence===this.resultsAfter?e.result!==this.known:super.accepts(e)}chooseCopy(e){let n=({fence:o=0})=>o,r=({result:o=""})=>Lt(
di(o)??Ct)?.fence??0;return e.toSorted((o,s)=>n(s)-n(o)||r(s)-r(o))[0]}};async function KA(t,e){let n=await Yu(t,"lastRun",e),r=n.runs.at(-1);if(!r)return;let{owner:o,failedAt:s}=r===Lt(n)?n:Ct;
return{at:we(r.scheduledAt),startedAt:we(r.startedAt),finishedAt:r.finishedAt===void 0?void 0:we(r.finishedAt),failedAt:s===
void 0?void 0:we(s),owner:o}}async function Yu(t,e,n){let{context:r,settingsFor:o,keysFor:s}=je(t,e);return Xu(r,{keys:s(
n),settings:o(ju,{heldBy:"callback"})})}async function Xu(t,e){let{name:n}=e.keys,r=Fn(t,new so),o=await Pe(t,e.settings,
n,"read the last run of",s=>r.read(e,s));return nc(n,o?.result)}var VA=[/(:\/\/[^\s/?#&;]*[/?#&;])\S+/g,/([?&])[\w%.[\]-]+=\S*/g,/(\bCommand(?: failed| timed out| was|'s std)[^:\n]{0,80}: ).*/g,
/(^Unexpected token '.', ).{1,80}(?= is not valid JSON)/s,/(\bReceived (?:type string \()?)'.*/s,/(\bparams: |parse URL from |Invalid URL: |includes credentials: |API cannot load: ).*/s,
/(\bHeaders\.\w+: |[Ii]nvalid (?:header name|(?:header )?value): ).*|^.*(?= is not a legal HTTP header)/s],QA=/^ +(at(?!.*(?:node_modules|[ (](?:node|ext):)) .+:\d+\)?)$/m;
function Uw(t,e){let[,n=""]=QA.exec(`${Object(e).stack}`)??[],r=de(e)?e.message:`${Ww(e)} ${n}`;Wc(`Scheduled job ${JSON.
stringify(t)} failed: ${r.trim()}`)}function Ww(t,e=3){let{message:n,code:r,cause:o,errors:s,cmd:i,stderr:a}=Object(t),c=A(
typeof i=="string"?`${n}`.replace(`: ${i}`,": \u2026"):t,0);a!==void 0&&(c=c.replace(/^(Command.*?\n).*/s,(u,d)=>d+A(a??
""))),c=Sc(c).replace("[object Object]",'an object without a message (see "onError")');for(let u of VA)c=c.replace(u,"$1\
\u2026");r&&!c.includes(A(r))&&(c+=` (code ${A(r)})`);let l=o??s?.[0];return l&&e>0?`${Dt(c)} (cause: ${Ww(l,e-1)})`:Dt(
c)}var YA=16*ue,XA=5*ue;function jw(t,e,n){let{period:r,startupAt:o,hasStarted:s}=t,{expression:i,repeatable:a,wait:c=1/0}=e,
l=Math.min(r.end,r.start+Math.min(c,Un)),u=n>=l||ls(r,n)||zA(t,e),d=Math.max(Math.ceil((u?r.end:l)-n),Ve),m={expression:i,
isNew:o!==void 0,hasStarted:s,isLate:u};return{time:r.start,repeatable:a,wait:d,period:r,schedule:m}}function zA({period:t,
startupAt:e=t.start},{repeatable:n,wait:r}){return n||r!==void 0?!1:e-t.start>XA}function Bw(t,e){return{time:t,repeatable:e.
repeatable,wait:Kw(e,1/0)}}function Gw(t,e){let{now:n,repeatable:r}=e,o=i=>({time:i.start,repeatable:r,wait:Kw(e,i.end-n),
period:i,triggeredAt:n}),s=t(n);if(ls(s,n))return o(t(s.end));if(s.start<n-Un)throw new w(`"cron" was last due at ${jn(s.
start)}, over 32 days ago, so that run may have happened already. Check that "cron" matches the trigger, or run the job \
with request().`);return Lw(s,n)?{...o(s),next:o(t(s.end))}:o(s)}function Kw({wait:t,repeatable:e,settings:n},r){if(t!==
void 0)return t;if(!e)return ue;let o=n.maxHold+2*n.ttl;return Math.max(Math.min(o,Math.ceil(r)),YA)}var JA=32;function ZA(t){return t.scheduleTurns??=[],t.scheduleTurns}async function Vw(t,e){if(t.store.transport?.connection!==
"pool")return()=>{};let n=ZA(t),r=n.length===JA?n.shift():void 0,o=pe();return n.push(o.promise.then(()=>r)),await new Promise(
s=>{e.abandon=s,Promise.resolve(r).then(s)}),()=>o.resolve()}async function Qw({context:t,keys:e,settings:n},r){let o={keys:e,settings:n},s=await Pe(t,n,e.name,"query lock",c=>t.store.
query(o,c));if(s.outcome==="free"||s.fence===r.fence||s.disputedFences?.includes(r.fence))return!0;let{fence:i,finishedAt:a}=Lt(
await Xu(t,o))??r;return i!==r.fence||a!==void 0}var rc=class{#e;#t;#n;#r;#o;constructor(e,n){this.#e=e,this.#t=n}listen(){let{context:e,settings:n}=this.#e;this.#n=pr(n.
signal,()=>this.#i()),this.#t.wait.onClose=this.#s,e.closing&&this.#s()}get hasBrokenCommitment(){return!!this.#r&&!!this.#t.
wait.cancellation.cancelled}commit(){let{wait:e}=this.#t;e.cancellation.throwIfCancelled(),this.#r??=gr(this.#e.context,
e.until)}end(){this.#r?.()}stopListening(){this.#n?.(),this.#o?.cancel()}#s=()=>{this.#r||this.#t.wait.cancellation.cancel(
ye())};#i(){let{context:e,settings:n}=this.#e,r=()=>this.#t.wait.cancellation.cancel(n.signal?.reason);this.#r?this.#o=e.
background.timer(n.commandTimeout,r):r()}};function Yw(t){return t.scheduledNames??=new Map,t.scheduledNames}function Xw(t,e){let{name:n}=t.keys,r=Yw(t.context),o=r.
get(n)??new Map,s=({work:i,settings:a})=>i!==t.work&&!a.signal?.aborted;if([...o.keys()].some(s))throw new w(`Another fu\
nction is already scheduled as ${JSON.stringify(n)}, and the two would drop each other's runs. Give each job its own nam\
e, pass the same function for a second expression, or abort the old schedule's signal first.`,{lockName:n});return r.set(
n,o.set(t,e)),()=>{o.delete(t),o.size===0&&r.delete(n)}}function zw(t){return[...Yw(t.context).get(t.keys.name)??[]].filter(
([n])=>n!==t).map(([,n])=>n)}var ev=35*864e5,tv=2,io=class{wasStopped=!1;repeatAt=Hn;#e;#t;#n;#r=new so;#o;#s;#i;#a;#c;#l=Ct;#u=Ct;#d;#m;#f=new Map;#h=0;#p=!1;constructor(e,n,r={}){
let{context:o,keys:s}=e;this.#e=e,this.#t=o,this.#n=r,this.#c=n,this.#a=o.clock.now()+n.wait,this.#d={scheduledAt:n.time,
repeats:0},this.#o=Fn(o,this.#r);let i={...e.settings,wait:n.wait,signal:void 0},a=c=>this.#k(c);this.#s=new Ie(o,s,i,{beginWait:a}),
this.#i=new rc(e,this.#s)}get hasStarted(){return this.#f.size>0}run(){let{keys:e,settings:n,work:r,watch:o}=this.#e,s=c=>this.#w(
c),a=o&&!this.#c.schedule?.isLate?o(e.name,r,s,"busy",n):s(r);return ne(n.waitUntil,a)}async#w(e){let n=await this.#y();
return n?(n.settled().then(()=>this.#i.end()),n.onEnd=()=>{n.loss&&this.#n.onLost?.(n.loss)},await Js(n,async o=>{let s=we(
this.#d.scheduledAt),i=await e(Object.defineProperty(o,"at",{value:s}));return Cw(o.name,i),i},o=>this.#_(n,o)),this.repeatAt=
Hn,!0):(this.#i.end(),!1)}async#y(){this.#i.listen();try{let e=await tt(this.#s);if(e?.outcome==="granted")return Ge.granted(
this.#t,this.#s,e);if(this.#m)throw this.#m;return}catch(e){let n=this.#g(e);if(n&&await Qw(this.#e,n).catch(()=>!1))return;
throw this.#i.end(),this.wasStopped=!!this.#s.wait.cancellation.cancelled,this.#i.hasBrokenCommitment&&this.#b(),e}finally{
this.#i.stopListening()}}#g(e){let{period:n,schedule:r}=this.#c;if(!n||r?.isLate||!de(e,"TIMEOUT")||e.cause||this.hasStarted)
return;let o=i=>Fw(i,this.#R(),this.#e.settings.maxHold),s=o(this.#l)??o(this.#u);return this.#a>=n.end||r&&s&&oo(n,s.scheduledAt)?
s:void 0}#b(){if(this.#c.repeatable)return;let e=G(this.#t.store,this.#e.keys.name,"start the run of",{...S("the call wa\
s stopped while its start was being recorded, so other instances may skip the run"),hint:'Give close() a "grace", or mak\
e the job "repeatable"'}),{onUsedUp:n}=this.#n,r=this.#s.schedule.calledAt;n?n(e):et(this.#t,this.#e,{during:"acquire",error:e,
since:r})}#k(e){let n=this.#o.begin(e);return{...n.tag!==void 0&&{tag:n.tag},attempt:r=>this.#S(r,n).finally(this.#n.onAttempted),
hasReleased:()=>this.#p||!!n.hasReleased?.()}}async#S(e,n){let{schedule:r}=this.#s,o=r.attempts===1;this.#p=!1,this.#u=this.#l;
let{isNew:s,isLate:i}=this.#c.schedule??{};if((s||i)&&this.#l===Ct){let a=await this.#o.read(e.claim,e.send);if(!this.#T(
a))return{outcome:"served"}}for(;;){let a=await n.attempt({...e,wantsTimeLeft:o});if(r.exemptAttempt(),a.outcome==="gran\
ted")return this.#C(e,a);if(a.outcome!=="served"||!this.#T(a))return a;if(n.hasReleased?.())return{outcome:"spent"}}}#T(e){
let{name:n}=this.#e.keys,r=({fence:o})=>this.#f.has(o);e&&this.#r.learn(e),this.repeatAt=Hn;try{this.#l=nc(n,e?.result),
this.#c=Iw(this.#l,this.#c);let o=Dw(this.#l,{name:n,occasion:this.#c,now:this.#R(),isOwn:r});return!!o&&this.#O(o)}catch(o){
return this.#m=o,!1}}#O(e){let{notBefore:n=-1/0}=e;return this.#R()<n?(this.repeatAt=n,!1):(this.#d=e,!0)}async#C(e,n){let{
claim:r,send:o}=e,s=n.fence;this.#i.commit();let i=this.#f.get(s)??this.#L(s);this.#f.set(s,i);let a=Qu(this.#d.repeats,
this.#c.period);this.#c.repeatable&&(this.repeatAt=i.run.startedAt+a);let c=this.#E(i),l=await this.#o.store(r,this.#x(s-
1,c,i),o);if(l&&await this.#v(e,s-1,c))return n;if(await this.#t.store.release({claim:r,purpose:"cleanup"},o),this.#p=!0,
this.#h++<tv)return{outcome:"spent"};throw l?new b("the start of the run could not be confirmed"):new b("the start of th\
e run could not be recorded",{definitive:!0,hint:"The history may be newer than the lock's fencing token. Check the back\
end's clock"})}#L(e){let{scheduledAt:n,repeats:r}=this.#d;return{run:{scheduledAt:n,fence:e,startedAt:this.#R()},next:this.#A(),
repeats:r}}#A(){let{period:e}=this.#c;if(!e)return;let{next:n=-1/0}=this.#l,r=Math.max(this.#d.scheduledAt,Math.min(this.#R(),
n-1));return Math.min(e.end,...zw(this.#e).map(o=>o.periodAt(r).end))}async#v({claim:e,send:n},r,o){let{resultsAfter:s=0}=this.#r;
return this.#o.readsWithGrant&&s!==0&&s<r?!0:(await Fn(this.#t,new us).read(e,n))?.result===o}async#_(e,n){let r=e.signal().
aborted||n==="threw";if(e.hasEnded&&!e.loss)return{};let o=e.first.fence,s=this.#f.get(o),i=this.#R(),a=r?{...s,failedAt:i}:
{run:{...s.run,finishedAt:i},next:s.next},c={...this.#x(o,this.#E(a),s),refused:u=>Za(this.#t,e.first,u)},l=await this.#o.
storeByRelease(e.first,()=>r||!e.loss?c:void 0);return{...l,needsTimelyRelease:this.#c.repeatable&&!r&&l.needsTimelyRelease}}#E({
run:e,...n}){return Zm({...n,owner:this.#e.settings.owner,runs:Hw(this.#l.runs,e)})}#x(e,n,{next:r=0}){return{value:mi(e,
n),ttl:Math.max(r-this.#R(),0)+ev}}#R(){return Math.floor(this.#t.clock.now())}};var nv=5*ue,rv=Ve,oc=class{#e;#t;#n=new B;#r;constructor(e,n){this.#e=e,this.#t=n}async run(){let{context:e,settings:n}=this.#e,
r=()=>this.#n.cancel(wt()),o=pr(n.signal,r);e.closeListeners.add(r);try{await this.#o()}finally{o(),e.closeListeners.delete(
r)}}async#o(){let{clock:e}=this.#e.context,n=e.now(),o={period:this.#t.expression.periodAt(n),startupAt:n,hasStarted:!1,
callAt:-1/0};for(;!this.#n.cancelled;){let s=e.now();oo(o.period,s)||(o=this.#s(o.period,s)),s>=o.callAt?await this.#a(o):
await this.#i(Math.min(o.callAt,o.period.end)-s)}}#s(e,n){let r=this.#t.expression.periodAt(n),o=n>=e.end&&!ls(r,n);return{
period:r,hasStarted:!1,callAt:o?n:Hn}}#i(e){let n=r=>{this.#r=r};return gt(this.#e.context.clock,Math.min(e,nv),this.#n,
n).catch(()=>{})}async#a(e){let{context:n}=this.#e,r=await Vw(n,this.#n);if(this.#n.cancelled)return r();let o=pe(),s=n.
clock.now(),i,a=new io(this.#e,jw(e,this.#t,s),{onAttempted:r,onUsedUp:u=>{this.#l(u)},onLost:u=>{i=u,this.#l(u),o.resolve()}}),
c=u=>{a.wasStopped||i&&ov(u,i)||this.#l(u)},l=()=>{r(),this.#c(e,a,s),o.resolve()};e.callAt=Hn,a.run().catch(c).then(l),
await o.promise}#c(e,{hasStarted:n,repeatAt:r},o){let s=this.#e.context.clock.now(),i=n?s+Math.min(s-o,Wu):s;e.hasStarted||=
n,e.callAt=e.hasStarted?Math.max(r,i)+rv:r,this.#r?.()}async#l(e){let n=De(()=>Uw(this.#e.keys.name,e)),{onError:r=n}=this.#t;
try{await r(e)}catch{n()}}};function ov(t,{lockName:e}){return[t,Object(t).cause].some(n=>de(n,"LOST")&&n.lockName===e)}function Qe(t,e,n,r=0,o=0,s=0,i=0){let a=t>=0&&t<100,c=Date.UTC(a?t+400:t,e,n,r,o,s,i);return a?c-126227808e5:c}function uc(t){
return Qe(t.y,t.m-1,t.d,t.h,t.i,t.s)}function sc(t,e){return t.y===e.y&&t.m===e.m&&t.d===e.d&&t.h===e.h&&t.i===e.i&&t.s===
e.s}function ib(t){let e=/^\s*(?:[+-]\d{6}|\d{4})-\d{2}-\d{2}/.exec(t),n=e?t.slice(e[0].length):t.substring(9);return/z/i.
test(n)||n.includes("+")||n.includes("-")}function sv(t,e){let n=new Date(Date.parse(t));if(isNaN(n))throw new Error("In\
valid ISO8601 passed to timezone parser.");let r=/^\s*([+-]\d{6}|\d{4})-(\d{2})-(\d{2})/.exec(t);if(r&&Number(r[3])>new Date(
Qe(Number(r[1]),Number(r[2]),0)).getUTCDate())throw new Error("Invalid ISO8601 passed to timezone parser.");if(ib(t))return{
tp:Kn(n.getUTCFullYear(),n.getUTCMonth()+1,n.getUTCDate(),n.getUTCHours(),n.getUTCMinutes(),n.getUTCSeconds(),"Etc/UTC"),
ms:n.getUTCMilliseconds()};let o=/^\s*((?:[+-]\d{6}|\d{4})-\d{2}-\d{2})(?:[Tt ](\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?))?\s*$/.
exec(t),s=o?new Date(Date.parse(`${o[1]}T${o[2]??"00:00:00"}Z`)):void 0;return s&&!isNaN(s.getTime())?{tp:Kn(s.getUTCFullYear(),
s.getUTCMonth()+1,s.getUTCDate(),s.getUTCHours(),s.getUTCMinutes(),s.getUTCSeconds(),e),ms:s.getUTCMilliseconds()}:{tp:Kn(
n.getFullYear(),n.getMonth()+1,n.getDate(),n.getHours(),n.getMinutes(),n.getSeconds(),e),ms:n.getMilliseconds()}}function zu(t,e,n){
let{tp:r,ms:o}=sv(t,e);return new Date(ab(r,n).getTime()+o)}function ab(t,e){let n=dc(t);if(n.kind==="single")return n.date;
if(n.kind==="ambiguous")return n.earlier;if(e)throw new Error("Invalid date passed to fromTZ()");return n.after}function dc(t){
let e=uc(t),n=i=>mc(new Date(i),t.tz),r=e-n(e),o=an(new Date(r),t.tz);if(sc(o,t)){let i=uc(o)-r,a=r-(n(r-fc)-i);if(a<r&&
sc(an(new Date(a),t.tz),t))return{kind:"ambiguous",earlier:new Date(a),later:new Date(r)};let c=r+(i-n(r+fc));return c>r&&
sc(an(new Date(c),t.tz),t)?{kind:"ambiguous",earlier:new Date(r),later:new Date(c)}:{kind:"single",date:new Date(r)}}let s=e-
(uc(o)-r);return sc(an(new Date(s),t.tz),t)?{kind:"single",date:new Date(s)}:{kind:"gap",before:new Date(Math.min(r,s)),
after:new Date(Math.max(r,s))}}function mc(t,e){return uc(an(t,e))-(t.getTime()-t.getUTCMilliseconds())}function ic(t,e,n){
let r=mc(new Date(t),n);for(;e-t>1e3;){let o=t+Math.floor((e-t)/2e3)*1e3;mc(new Date(o),n)===r?t=o:e=o}return e}function iv(t,e){
let n=dc(an(new Date(t),e));if(n.kind==="ambiguous")return t<n.later.getTime()?"earlier":"later"}var av=Qe(1,0,1),fc=864e5,
Jw=new Map;function an(t,e){if(e===void 0)return Kn(t.getFullYear(),t.getMonth()+1,t.getDate(),t.getHours(),t.getMinutes(),
t.getSeconds());let n=Jw.get(e),r;try{n||(n=new Intl.DateTimeFormat("en-US",{timeZone:e,year:"numeric",month:"numeric",day:"\
numeric",hour:"numeric",minute:"numeric",second:"numeric",hour12:!1}),Jw.set(e,n)),r=n.formatToParts(t)}catch(i){let a=i instanceof
Error?i.message:String(i);throw new RangeError(`toTZ: Invalid timezone '${e}' or date. Please provide a valid IANA timez\
one (e.g., 'America/New_York', 'Europe/Stockholm'). Original error: ${a}`)}let o={year:0,month:0,day:0,hour:0,minute:0,second:0};
for(let i of r)(i.type==="year"||i.type==="month"||i.type==="day"||i.type==="hour"||i.type==="minute"||i.type==="second")&&
(o[i.type]=parseInt(i.value,10));if(isNaN(o.year)||isNaN(o.month)||isNaN(o.day)||isNaN(o.hour)||isNaN(o.minute)||isNaN(o.
second))throw new Error(`toTZ: Failed to parse all date components from timezone '${e}'. This may indicate an invalid da\
te or timezone configuration. Parsed components: ${JSON.stringify(o)}`);let s=t.getTime()-av;return(s<-fc||s<fc&&o.month===
12)&&(o.year=1-o.year),o.hour===24&&(o.hour=0),{y:o.year,m:o.month,d:o.day,h:o.hour,i:o.minute,s:o.second,tz:e}}function Kn(t,e,n,r,o,s,i){
return{y:t,m:e,d:n,h:r,i:o,s,tz:i}}var cv=["second","minute","hour","day","month","dayOfWeek","year"];function ac(t,e,n){
return Object.assign(t,{field:cv[e],value:n[e]})}var hc=32,ct=31|hc,nd=[1,2,4,8,16],Zw={"5-part":[5],"6-part":[6],"7-par\
t":[7],"5-or-6-parts":[5,6],"6-or-7-parts":[6,7]},lv={second:[0,59],minute:[0,59],hour:[0,23],day:[0,30],nearestWeekdays:[
0,30],month:[0,11],dayOfWeek:[0,6],year:[1,9999]},uv=Object.freeze(Array(1e4).fill(1)),Ju=class at{pattern;timezone;mode;alternativeWeekdays;sloppyRanges;fixedTimeRule;second;minute;hour;day;month;dayOfWeek;year;lastDayOfMonth;lastWeekday;nearestWeekdays;starDOM;starDOW;starYear;useAndLogic;isFixedTime;constructor(e,n,r){
this.pattern=e,this.timezone=n,this.mode=r?.mode??"auto",this.alternativeWeekdays=r?.alternativeWeekdays??!1,this.sloppyRanges=
r?.sloppyRanges??!1,this.fixedTimeRule=r?.fixedTimeRule??"single-value",this.second=Array(60).fill(0),this.minute=Array(
60).fill(0),this.hour=Array(24).fill(0),this.day=Array(31).fill(0),this.month=Array(12).fill(0),this.dayOfWeek=Array(7).
fill(0),this.year=[],this.lastDayOfMonth=!1,this.lastWeekday=!1,this.nearestWeekdays=Array(31).fill(0),this.starDOM=!1,this.
starDOW=!1,this.starYear=!1,this.useAndLogic=!1,this.isFixedTime=!1,this.parse()}parse(){if(!(typeof this.pattern=="stri\
ng"||this.pattern instanceof String))throw new TypeError("CronPattern: Pattern has to be of type string.");this.pattern.
indexOf("@")>=0&&(this.pattern=this.handleNicknames(this.pattern).trim());let e=this.pattern.match(/\S+/g)||[""],n=e.length;
if(e.length<5||e.length>7)throw new TypeError("CronPattern: invalid configuration format ('"+this.pattern+"'), exactly f\
ive, six, or seven space separated parts are required.");if(this.mode!=="auto"){let c=Object.prototype.hasOwnProperty.call(
Zw,this.mode)?Zw[this.mode]:[0];if(!c.includes(n))throw new TypeError(`CronPattern: mode '${this.mode}' requires exactly\
 ${c.join(" or ")} parts, but pattern '${this.pattern}' has ${n} parts.`)}e.length===5&&e.unshift("0"),e.length===6&&e.push(
"*");let r=e.slice(),o=(c,l)=>{try{l()}catch(u){throw ac(u,c,r)}};if(this.pattern.indexOf("?")>=0)for(let c=0;c<e.length;c++)
e[c]=e[c].replace(/\?/g,"*");if(this.starDOM=e[3].split(",")[0]==="*",e[3].toUpperCase().indexOf("L")>=0){let c=e[3].split(
",");if(c.some(l=>l===""||l.toUpperCase()!=="L"&&l.toUpperCase()!=="LW"&&/l/i.test(l)))throw ac(new TypeError("CronPatte\
rn: Syntax error, L and LW have to be values of their own in day-of-month ('"+e[3]+"')."),3,r);c.some(l=>l.toUpperCase()===
"L")&&(this.lastDayOfMonth=!0),c.some(l=>l.toUpperCase()==="LW")&&(this.lastWeekday=!0),e[3]=c.filter(l=>!/^LW?$/i.test(
l)).join(",")}if(e[6]=="*"&&(this.starYear=!0),e[4].length>=3&&o(4,()=>{e[4]=this.replaceAlpha(e[4],at.MONTH_NAMES)}),e[5].
length>=3){let c=this.alternativeWeekdays?at.DAY_NAMES_QUARTZ:at.DAY_NAMES;o(5,()=>{e[5]=this.replaceAlpha(e[5],c)})}if(e[5].
startsWith("+")&&(this.useAndLogic=!0,e[5]=e[5].substring(1),e[5]===""))throw ac(new TypeError("CronPattern: Day-of-week\
 field cannot be empty after '+' modifier."),5,r);this.starDOW=e[5].split(",")[0]==="*",this.throwAtIllegalCharacters(e,
r),o(0,()=>this.partToArray("second",e[0],0,1)),o(1,()=>this.partToArray("minute",e[1],0,1)),o(2,()=>this.partToArray("h\
our",e[2],0,1)),o(3,()=>this.partToArray("day",e[3],-1,1)),o(4,()=>this.partToArray("month",e[4],-1,1));let s=this.alternativeWeekdays?
-1:0;o(5,()=>this.partToArray("dayOfWeek",e[5],s,ct)),e[6]==="*"?this.year=uv:(this.year=Array(1e4).fill(0),o(6,()=>this.
partToArray("year",e[6],0,1))),!this.alternativeWeekdays&&this.dayOfWeek[7]&&(this.dayOfWeek[0]=this.dayOfWeek[7]);let i=this.
fixedTimeRule==="single-value",a=(c,l)=>!c.includes("*")&&!c.includes("/")&&(!i||l.filter(u=>u).length===1);this.isFixedTime=
a(e[0],this.second)&&a(e[1],this.minute)&&a(e[2],this.hour)}partToArray(e,n,r,o){let s=this[e];if(n===""&&!(e==="day"&&(this.
lastDayOfMonth||this.lastWeekday)))throw new TypeError("CronPattern: configuration entry "+e+" ("+n+") is empty, check f\
or trailing spaces.");if(n==="*")return s.fill(o);let i=n.split(",");if(i.length>1)for(let a of i)this.partToArray(e,a,r,
o);else n.includes("-")&&n.includes("/")?this.handleRangeWithStepping(n,e,r,o):n.includes("-")?this.handleRange(n,e,r,o):
n.includes("/")?this.handleStepping(n,e,r,o):n!==""&&this.handleNumber(n,e,r,o)}throwAtIllegalCharacters(e,n){for(let r=0;r<
e.length;r++)if((r===3?/[^/*0-9,\-WwLl]+/:r===5?/[^/*0-9,\-#Ll]+/:/[^/*0-9,\-]+/).test(e[r]))throw ac(new TypeError("Cro\
nPattern: configuration entry "+r+" ("+e[r]+") contains illegal characters."),r,n)}handleNumber(e,n,r,o){let s=this.extractNth(
e,n),i=e.toUpperCase().includes("W");if(n!=="day"&&i)throw new TypeError("CronPattern: Nearest weekday modifier (W) only\
 allowed in day-of-month.");i&&(n="nearestWeekdays");let a=i?s[0].replace(/W$/i,""):s[0],c=at.toNumber(a)+r;if(isNaN(c)){
let l=n==="nearestWeekdays"?"day":n;throw new TypeError("CronPattern: "+l+" is not a number: '"+e+"'")}this.setPart(n,c,
s[1]||o)}validatePartIndex(e,n){e==="dayOfWeek"&&n===7&&!this.alternativeWeekdays&&(n=0);let[r,o]=lv[e];if(n<r||n>o)throw new RangeError(
"CronPattern: Invalid value for "+this.writtenValue(e,n)+(e==="year"?" (supported range: 1-9999)":""));return n}writtenValue(e,n){
switch(e){case"day":case"month":return e+": "+(n+1);case"nearestWeekdays":return"day: "+(n+1)+"W";case"dayOfWeek":return e+
": "+(this.alternativeWeekdays?n+1:n);default:return e+": "+n}}setPart(e,n,r){if(!Object.prototype.hasOwnProperty.call(this,
e))throw new TypeError("CronPattern: Invalid part specified: "+e);let o=this.validatePartIndex(e,n);if(e==="dayOfWeek"){
this.setNthWeekdayOfMonth(o,r);return}this[e][o]=r}static toNumber(e){return/^\d+$/.test(e)?parseInt(e,10):NaN}validateNotNaN(e,n){
if(isNaN(e))throw new TypeError(n)}validateRange(e,n,r,o,s){if(e>n)throw new TypeError("CronPattern: From value is large\
r than to value: '"+s+"'");if(r!==void 0){if(r===0)throw new TypeError("CronPattern: Syntax error, illegal stepping: 0");
let i=o==="year"?this[o].length-1:this[o].length;if(r>i)throw new TypeError("CronPattern: Syntax error, steps cannot be \
greater than maximum value of part ("+i+")")}}rangeEnd(e,n,r){return r==="dayOfWeek"&&this.alternativeWeekdays&&e>n&&e>=
0&&e<=6&&n>=0&&n<=6?n+7:n}handleRangeWithStepping(e,n,r,o){if(e.toUpperCase().includes("W"))throw new TypeError("CronPat\
tern: Syntax error, W is not allowed in ranges with stepping.");let s=this.extractNth(e,n),i=s[0].match(/^(\d+)-(\d+)\/(\d+)$/);
if(i===null)throw new TypeError("CronPattern: Syntax error, illegal range with stepping: '"+e+"'");let[,a,c,l]=i,u=parseInt(
a,10)+r,d=parseInt(c,10)+r,m=parseInt(l,10),f=this.rangeEnd(u,d,n);this.validateRange(u,f,m,n,e),this.validatePartIndex(
n,u),this.validatePartIndex(n,d);for(let h=u;h<=f;h+=m)this.setPart(n,f>d?h%7:h,s[1]||o)}extractNth(e,n){let r=e,o;if(r.
includes("#")){if(n!=="dayOfWeek")throw new Error("CronPattern: nth (#) only allowed in day-of-week field");let s=r.split(
"#");if(s.length!==2||s[1]==="")throw new TypeError("CronPattern: Syntax error, illegal nth weekday: '"+e+"'");r=s[0],o=
s[1]}else if(r.toUpperCase().endsWith("L")){if(n!=="dayOfWeek")throw new Error("CronPattern: L modifier only allowed in \
day-of-week field (use L alone for day-of-month)");o="L",r=r.slice(0,-1)}return[r,o]}handleRange(e,n,r,o){if(e.toUpperCase().
includes("W"))throw new TypeError("CronPattern: Syntax error, W is not allowed in a range.");let s=this.extractNth(e,n),
i=s[0].split("-");if(i.length!==2)throw new TypeError("CronPattern: Syntax error, illegal range: '"+e+"'");let a=at.toNumber(
i[0])+r,c=at.toNumber(i[1])+r;this.validateNotNaN(a,"CronPattern: Syntax error, illegal lower range (NaN)"),this.validateNotNaN(
c,"CronPattern: Syntax error, illegal upper range (NaN)");let l=this.rangeEnd(a,c,n);this.validateRange(a,l,void 0,n,e);
for(let u=a;u<=l;u++)this.setPart(n,l>c?u%7:u,s[1]||o)}handleStepping(e,n,r,o){if(e.toUpperCase().includes("W"))throw new TypeError(
"CronPattern: Syntax error, W is not allowed in parts with stepping.");let s=this.extractNth(e,n),i=s[0].split("/");if(i.
length!==2)throw new TypeError("CronPattern: Syntax error, illegal stepping: '"+e+"'");if(this.sloppyRanges)i[0]===""&&(i[0]=
"*");else{if(i[0]==="")throw new TypeError("CronPattern: Syntax error, stepping with missing prefix ('"+e+"') is not all\
owed. Use wildcard (*/step) or range (min-max/step) instead.");if(i[0]!=="*")throw new TypeError("CronPattern: Syntax er\
ror, stepping with numeric prefix ('"+e+"') is not allowed. Use wildcard (*/step) or range (min-max/step) instead.")}let a=i[0]===
"*",c=0;a||(c=at.toNumber(i[0])+r,this.validateNotNaN(c,"CronPattern: Syntax error, illegal stepping start (NaN)"));let l=at.
toNumber(i[1]);if(this.validateNotNaN(l,"CronPattern: Syntax error, illegal stepping: (NaN)"),this.validateRange(0,this[n].
length-1,l,n,e),a)n==="year"&&(c=l);else{if(n==="dayOfWeek"&&!this.alternativeWeekdays&&c===7){this.setPart(n,7,s[1]||o);
return}c=this.validatePartIndex(n,c)}for(let u=c;u<this[n].length;u+=l)this.setPart(n,u,s[1]||o)}replaceAlpha(e,n){let r=e;
for(let[o,s]of Object.entries(n))r=r.replace(new RegExp(o,"gi"),(i,a,c)=>{let l=a+i.length-3,u=c.charAt(l-1),d=c.charAt(
l+3);if(/[a-z\d/#]/i.test(u)||/[a-km-z\d]/i.test(d))throw new TypeError(`CronPattern: Syntax error, a month or day name \
has to stand alone ('${e}').`);return i.charAt(0)==="-"&&/(^|[^a-z\d])sun$/i.test(c.slice(0,a))?"-0":s});return r}static DAY_NAMES={
"-sun":"-7",sun:"0",mon:"1",tue:"2",wed:"3",thu:"4",fri:"5",sat:"6"};static DAY_NAMES_QUARTZ={sun:"1",mon:"2",tue:"3",wed:"\
4",thu:"5",fri:"6",sat:"7"};static MONTH_NAMES={jan:"1",feb:"2",mar:"3",apr:"4",may:"5",jun:"6",jul:"7",aug:"8",sep:"9",
oct:"10",nov:"11",dec:"12"};static NICKNAME_MAP={"@yearly":"0 0 1 1 *","@annually":"0 0 1 1 *","@monthly":"0 0 1 * *","@\
weekly":"0 0 * * SUN","@daily":"0 0 * * *","@midnight":"0 0 * * *","@hourly":"0 * * * *"};handleNicknames(e){let n=e.trim().
toLowerCase();if(n==="@reboot")throw new TypeError("CronPattern: @reboot is not supported in this environment. This is a\
n event-based trigger that requires system startup detection.");return at.NICKNAME_MAP[n]||e}setNthWeekdayOfMonth(e,n){if(typeof n!=
"number"&&n.toUpperCase()==="L")this.dayOfWeek[e]=this.dayOfWeek[e]|hc;else if(n===ct)this.dayOfWeek[e]=ct;else if(n<6&&
n>0)this.dayOfWeek[e]=this.dayOfWeek[e]|nd[n-1];else throw new TypeError(`CronPattern: nth weekday out of range, should \
be 1-5 or L. Value: ${n}, Type: ${typeof n}`)}},dv=[31,28,31,30,31,30,31,31,30,31,30,31],N=[["month","year",0],["day","m\
onth",-1],["hour","day",0],["minute","hour",0],["second","minute",0]],$=class cb{tz;instantMs;instantFields;ms;second;minute;hour;day;month;year;constructor(e,n){
if(this.tz=n,e&&e instanceof Date)if(!isNaN(e))this.fromDate(e);else throw new TypeError("CronDate: Invalid date passed \
to CronDate constructor");else if(e==null)this.fromDate(new Date);else if(e&&typeof e=="string")this.fromString(e);else if(e instanceof
cb)this.fromCronDate(e);else throw new TypeError("CronDate: Invalid type ("+typeof e+") passed to CronDate constructor")}getLastDayOfMonth(e,n){
return n!==1?dv[n]:new Date(Qe(e,n+1,0)).getUTCDate()}getLastWeekday(e,n){let r=this.getLastDayOfMonth(e,n),o=new Date(Qe(
e,n,r)).getUTCDay();return o===0?r-2:o===6?r-1:r}getNearestWeekday(e,n,r){let o=this.getLastDayOfMonth(e,n);if(r>o)return-1;
let s=new Date(Qe(e,n,r)).getUTCDay();return s===0?r===o?r-2:r+1:s===6?r===1?r+2:r-1:r}isNthWeekdayOfMonth(e,n,r,o){let s=Math.
floor((r-1)/7);return nd[s]&o?!0:!!(o&hc)&&r+7>this.getLastDayOfMonth(e,n)}fromDate(e){if(this.tz!==void 0)if(typeof this.
tz=="number")this.fromUTCFields(e),this.minute+=this.tz,this.apply();else try{let n=an(e,this.tz);this.ms=e.getMilliseconds(),
this.second=n.s,this.minute=n.i,this.hour=n.h,this.day=n.d,this.month=n.m-1,this.year=n.y,this.cacheInstant(e.getTime()-
this.ms)}catch(n){let r=n instanceof Error?n.message:String(n);throw new TypeError(`CronDate: Failed to convert date to \
timezone '${this.tz}'. This may happen with invalid timezone names or dates. Original error: ${r}`)}else this.ms=e.getMilliseconds(),
this.second=e.getSeconds(),this.minute=e.getMinutes(),this.hour=e.getHours(),this.day=e.getDate(),this.month=e.getMonth(),
this.year=e.getFullYear(),this.cacheInstant(e.getTime()-this.ms)}fromUTCFields(e){this.ms=e.getUTCMilliseconds(),this.second=
e.getUTCSeconds(),this.minute=e.getUTCMinutes(),this.hour=e.getUTCHours(),this.day=e.getUTCDate(),this.month=e.getUTCMonth(),
this.year=e.getUTCFullYear()}cacheInstant(e){this.instantMs=e;let{year:n,month:r,day:o,hour:s,minute:i,second:a}=this;this.
instantFields=[n,r,o,s,i,a,this.tz]}cachedInstant(){let e=this.instantFields;if(!(e===void 0||e[6]!==this.tz)&&!(e[5]!==
this.second||e[4]!==this.minute||e[3]!==this.hour)&&!(e[2]!==this.day||e[1]!==this.month||e[0]!==this.year))return this.
instantMs}fromCronDate(e){if(this.tz!==void 0&&this.tz!==e.tz){this.fromDate(new Date(e.getTime()+(typeof e.tz=="string"?
e.ms:0)));return}this.tz=e.tz,this.year=e.year,this.month=e.month,this.day=e.day,this.hour=e.hour,this.minute=e.minute,this.
second=e.second,this.ms=e.ms,this.instantMs=e.instantMs,this.instantFields=e.instantFields}apply(){if(this.month>11||this.
month<0||this.day>this.getLastDayOfMonth(this.year,this.month)||this.day<1||this.hour>23||this.minute>59||this.second>59||
this.hour<0||this.minute<0||this.second<0){let e=new Date(0);return e.setUTCFullYear(this.year,this.month,this.day),e.setUTCHours(
this.hour,this.minute,this.second,this.ms),this.fromUTCFields(e),!0}else return!1}fromString(e){if(typeof this.tz=="numb\
er"){if(ib(e))return this.fromDate(zu(e));this.fromUTCFields(zu(e,"Etc/UTC")),this.apply()}else return this.fromDate(zu(
e,this.tz))}_matchDayValue(e,n,r,o){let s=e;if(!s){for(let i=0;i<r.nearestWeekdays.length;i++)if(r.nearestWeekdays[i]){let a=this.
getNearestWeekday(this.year,this.month,i+1);if(a!==-1&&a===n){s=1;break}}}if(r.lastWeekday){let i=this.getLastWeekday(this.
year,this.month);n===i&&(s=1)}if(r.lastDayOfMonth){let i=this.getLastDayOfMonth(this.year,this.month);n===i&&(s=1)}if(!r.
starDOW){let i=new Date(Qe(this.year,this.month,1,0,0,0,0)).getUTCDay(),a=r.dayOfWeek[(i+(n-1))%7];a&&a&ct&&(a=this.isNthWeekdayOfMonth(
this.year,this.month,n,a)?1:0),r.useAndLogic?s=s&&a:!o.domAndDow&&!r.starDOM?s=s||a:s=s&&a}return s}_findMatch(e,n,r,o,s){
let i=this[n],a=n==="day"?this.getLastDayOfMonth(this.year,this.month):0,c=this[n]+o,l=s===1?u=>u<r[n].length:u=>u>=0;for(let u=c;l(
u);u+=s){let d=r[n][u];if(n==="day"){if(u-o>a)continue;d=this._matchDayValue(d,u-o,r,e)}if(d)return this[n]=u-o,i!==this[n]?
2:1}return 3}recurse(e,n,r){let o=this.year,s=r;for(;typeof s=="number";){if(e.starYear&&Math.abs(this.year-o)>400)return null;
s=this.recurseStep(e,n,s)}return s}recurseStep(e,n,r){if(r===0&&!e.starYear){if(this.year>=0&&this.year<e.year.length&&e.
year[this.year]===0){let s=-1;for(let i=this.year+1;i<e.year.length&&i<1e4;i++)if(e.year[i]===1){s=i;break}if(s===-1)return null;
this.year=s,this.month=0,this.day=1,this.hour=0,this.minute=0,this.second=0,this.ms=0}if(this.year>=1e4)return null}let o=this.
_findMatch(n,N[r][0],e,N[r][2],1);if(o>1){let s=r+1;for(;s<N.length;)this[N[s][0]]=-N[s][2],s++;if(o===3){if(this[N[r][1]]++,
this[N[r][0]]=-N[r][2],this.apply(),r===0&&!e.starYear){for(;this.year>=0&&this.year<e.year.length&&e.year[this.year]===
0&&this.year<1e4;)this.year++;if(this.year>=1e4||this.year>=e.year.length)return null}return 0}else if(this.apply())return r-
1}return r+=1,r>=N.length?this:this.year>=1e4?null:r}increment(e,n,r){return this.instantMs=void 0,this.instantFields=void 0,
this.second+=n.interval!==void 0&&n.interval>1&&r?n.interval:1,this.ms=0,this.apply(),this.year>9999?null:(this.year<1&&
(this.year=1,this.month=0,this.day=1,this.hour=0,this.minute=0,this.second=0),this.recurse(e,n,0))}decrement(e,n,r=!0){this.
instantMs=void 0,this.instantFields=void 0;let o=n.interval!==void 0&&n.interval>=1;return(this.ms===0||o)&&(this.second-=
o&&r?n.interval:1),this.ms=0,this.apply(),this.year<1?null:(this.year>9999&&(this.year=9999,this.month=11,this.day=31,this.
hour=23,this.minute=59,this.second=59),this.recurseBackward(e,n,0))}recurseBackward(e,n,r){let o=this.year,s=r;for(;typeof s==
"number";){if(e.starYear&&Math.abs(this.year-o)>400)return null;s=this.recurseBackwardStep(e,n,s)}return s}recurseBackwardStep(e,n,r){
if(r===0&&!e.starYear){if(this.year>=0&&this.year<e.year.length&&e.year[this.year]===0){let s=-1;for(let i=this.year-1;i>=
0;i--)if(e.year[i]===1){s=i;break}if(s===-1)return null;this.year=s,this.month=11,this.day=31,this.hour=23,this.minute=59,
this.second=59,this.ms=0}if(this.year<1)return null}let o=this._findMatch(n,N[r][0],e,N[r][2],-1);if(o>1){let s=r+1;for(;s<
N.length;){let i=N[s][0],a=N[s][2],c=this.getMaxPatternValue(i,e,a);this[i]=c,s++}if(o===3){if(this[N[r][1]]--,r===0){let c=this.
getLastDayOfMonth(this.year,this.month);this.day>c&&(this.day=c)}if(r===1)if(this.day<=0)this.day=1;else{let c=this.year,
l=this.month;for(;l<0;)l+=12,c--;for(;l>11;)l-=12,c++;let u=this.getLastDayOfMonth(c,l);this.day>u&&(this.day=u)}this.apply();
let i=N[r][0],a=N[r][2];if(this[i]=this.getMaxPatternValue(i,e,a),this.apply(),r===0){let c=N[1][2],l=this.getMaxPatternValue(
"day",e,c);l!==this.day&&(this.day=l,this.hour=this.getMaxPatternValue("hour",e,N[2][2]),this.minute=this.getMaxPatternValue(
"minute",e,N[3][2]),this.second=this.getMaxPatternValue("second",e,N[4][2]))}if(r===0&&!e.starYear){for(;this.year>=0&&this.
year<e.year.length&&e.year[this.year]===0;)this.year--;if(this.year<1)return null}return 0}else if(this.apply())return r-
1}return r+=1,r>=N.length?this:this.year<1?null:r}getMaxPatternValue(e,n,r){let o=n[e].length-1-r;for(let s=n[e].length-
1;s>=0;s--)if(n[e][s]){o=s-r;break}if(e==="day"){let s=this.getLastDayOfMonth(this.year,this.month);return n.lastWeekday||
n.nearestWeekdays.some(i=>i)||n.lastDayOfMonth||!n.starDOW?s:Math.min(o,s)}return o}getDate(e){if(!e&&typeof this.tz!="n\
umber"){let n=this.cachedInstant();if(n!==void 0)return new Date(n+(this.tz===void 0?this.ms:0))}if(e||this.tz===void 0){
if(this.year>=0&&this.year<100){let n=new Date(0);return n.setFullYear(this.year,this.month,this.day),n.setHours(this.hour,
this.minute,this.second,this.ms),n}return new Date(this.year,this.month,this.day,this.hour,this.minute,this.second,this.
ms)}else return typeof this.tz=="number"?new Date(Qe(this.year,this.month,this.day,this.hour,this.minute-this.tz,this.second,
this.ms)):ab(Kn(this.year,this.month+1,this.day,this.hour,this.minute,this.second,this.tz),!1)}getTime(){return this.getDate(
!1).getTime()}match(e,n){if(this.year<1||this.year>9999||!e.starYear&&(this.year>=e.year.length||e.year[this.year]===0))
return!1;for(let r=0;r<N.length;r++){let o=N[r][0],s=N[r][2],i=this[o];if(i+s<0||i+s>=e[o].length)return!1;let a=e[o][i+
s];if(o==="day"&&(a=this._matchDayValue(a,i,e,n)),!a)return!1}return!0}};function eb(t){t={...t},delete t.name,t.domAndDow===
void 0&&(t.domAndDow=t.legacyMode!==void 0?!t.legacyMode:!1),t.legacyMode=!t.domAndDow;let e=(r,o)=>r===void 0?o:r;if(t.
paused=e(t.paused,!1),t.maxRuns=e(t.maxRuns,1/0),t.catch=e(t.catch,!1),t.unref=e(t.unref,!1),t.mode=e(t.mode,"auto"),t.alternativeWeekdays=
e(t.alternativeWeekdays,!1),t.sloppyRanges=e(t.sloppyRanges,!1),t.fixedTimeRule=e(t.fixedTimeRule,"single-value"),t.allowPast=
e(t.allowPast,!1),t.interval=t.interval===void 0?0:parseInt(t.interval.toString(),10),t.utcOffset=t.utcOffset===void 0?void 0:
parseInt(t.utcOffset.toString(),10),t.dayOffset=t.dayOffset===void 0?0:parseInt(t.dayOffset.toString(),10),!["auto","5-p\
art","6-part","7-part","5-or-6-parts","6-or-7-parts"].includes(t.mode))throw new Error("CronOptions: mode must be one of\
 'auto', '5-part', '6-part', '7-part', '5-or-6-parts', or '6-or-7-parts'.");if(!["single-value","no-wildcard"].includes(
t.fixedTimeRule))throw new Error("CronOptions: fixedTimeRule must be one of 'single-value' or 'no-wildcard'.");t.timezone===
""&&(t.timezone=void 0);let n=t.timezone??t.utcOffset;if(t.startAt&&(t.startAt=tb(new $(t.startAt,n))),t.stopAt&&(t.stopAt=
tb(new $(t.stopAt,n))),isNaN(t.interval))throw new Error("CronOptions: Supplied value for interval is not a number");if(t.
interval<0)throw new Error("CronOptions: Supplied value for interval can not be negative");if(t.utcOffset!==void 0){if(isNaN(
t.utcOffset))throw new Error("CronOptions: Invalid value passed for utcOffset, should be number representing minutes off\
set from UTC.");if(t.utcOffset<-870||t.utcOffset>870)throw new Error("CronOptions: utcOffset out of bounds.");if(t.timezone)
throw new Error("CronOptions: Combining 'utcOffset' with 'timezone' is not allowed.")}if(t.unref!==!0&&t.unref!==!1)throw new Error(
"CronOptions: Unref should be either true, false or undefined(false).");if(isNaN(t.dayOffset))throw new Error("CronOptio\
ns: Invalid value passed for dayOffset, should be a number representing days to offset.");return t}function tb(t){return t.
ms?(t.ms=0,new $(new Date(t.getTime()+1e3),t.tz)):t}function ds(t){return typeof t=="function"}function mv(t){typeof Deno<
"u"&&typeof Deno.unrefTimer<"u"?Deno.unrefTimer(t):t&&typeof t.unref<"u"&&t.unref()}var Zu=t=>(t<10?"0":"")+t,rd={everyMinute:"\
Every minute",everySecond:"Every second",everyXMinutes:t=>`every ${t} minutes`,everyXSeconds:t=>`every ${t} seconds`,everyXHours:t=>`\
of every ${t} hours`,everyXMonths:t=>`every ${t} months`,everyXYears:t=>`every ${t} years`,timeOfDay:(t,e,n)=>`${Zu(t)}:${Zu(
e)}`+(n===void 0?"":`:${Zu(n)}`),atTime:t=>`At ${t}`,atTimeAndEveryXSeconds:(t,e)=>`At ${t}, every ${e} seconds`,atTimeAtSecond:(t,e)=>`\
At ${t}, at second ${e}`,atPhrase:t=>`At ${t}`,onPhrase:t=>`on ${t}`,inPhrase:t=>`in ${t}`,secondPhrase:t=>`second ${t}`,
minutePhrase:t=>`minute ${t}`,minutePastEveryHourPhrase:t=>`${t} past every hour`,hourPhrase:t=>`of hour ${t}`,everyPastPhrase:(t,e)=>`${t}\
 past ${e}`,pastHourPhrase:t=>`hour ${t}`,yearPhrase:t=>`year ${t}`,dayPhrase:t=>`day ${t}`,lastDayOfMonth:"the last day\
 of the month",lastWeekdayOfMonth:"the last weekday of the month",weekdayNearestDay:t=>`the weekday nearest day ${t}`,lastDayOfWeekOfMonth:t=>`\
the last ${t} of the month`,nthDayOfWeekOfMonth:(t,e)=>`the ${t}${["st","nd","rd"][t-1]??"th"} ${e} of the month`,ifAlso:t=>`\
(if it is also ${t})`,ifAlsoOneOf:t=>`(if it is also one of: ${t})`,and:"and",serialAnd:", and",or:"or",dayNames:["Sunda\
y","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"],monthNames:["January","February","March","April","May",
"June","July","August","September","October","November","December"]},ao=t=>`${t}:${(t%10===1||t%10===2)&&t%100!==11&&t%100!==
12?"a":"e"}`,i2={everyMinute:"Varje minut",everySecond:"Varje sekund",everyXMinutes:t=>`var ${ao(t)} minut`,everyXSeconds:t=>`\
var ${ao(t)} sekund`,everyXHours:t=>`var ${ao(t)} timme`,everyXMonths:t=>`var ${ao(t)} m\xE5nad`,everyXYears:t=>`var ${ao(
t)} \xE5r`,timeOfDay:rd.timeOfDay,atTime:t=>`Klockan ${t}`,atTimeAndEveryXSeconds:(t,e)=>`Klockan ${t}, var ${ao(e)} sek\
und`,atTimeAtSecond:(t,e)=>`Klockan ${t}, p\xE5 sekund ${e}`,atPhrase:t=>`Vid ${t}`,onPhrase:t=>`p\xE5 ${t}`,inPhrase:t=>`\
i ${t}`,secondPhrase:t=>`sekund ${t}`,minutePhrase:t=>`minut ${t}`,minutePastEveryHourPhrase:t=>`${t} \xF6ver varje heltimm\
e`,hourPhrase:t=>`timme ${t}`,everyPastPhrase:(t,e)=>`${t} under ${e}`,pastHourPhrase:t=>`timme ${t}`,yearPhrase:t=>`\xE5r ${t}`,
dayPhrase:t=>`dag ${t}`,lastDayOfMonth:"sista dagen i m\xE5naden",lastWeekdayOfMonth:"sista vardagen i m\xE5naden",weekdayNearestDay:t=>`\
vardagen n\xE4rmast dag ${t}`,lastDayOfWeekOfMonth:t=>`sista ${t} i m\xE5naden`,nthDayOfWeekOfMonth:(t,e)=>`${["f\xF6rsta",
"andra","tredje","fj\xE4rde","femte"][t-1]} ${e} i m\xE5naden`,ifAlso:t=>`(om det ocks\xE5 \xE4r ${t})`,ifAlsoOneOf:t=>`\
(om det ocks\xE5 \xE4r en av: ${t})`,and:"och",serialAnd:" och",or:"eller",dayNames:["s\xF6ndag","m\xE5ndag","tisdag","o\
nsdag","torsdag","fredag","l\xF6rdag"],monthNames:["januari","februari","mars","april","maj","juni","juli","augusti","se\
ptember","oktober","november","december"]};function Vn(t,e=0,n=0){let r=[];for(let o=n;o<t.length;o++)t[o]&&r.push(o+e);
return r}function ms(t,e,n,r,o=!0){if(t.length<3)return 0;let s=t[1]-t[0];if(s<2)return 0;let i=e;for(;i<n;)i+=s;for(let a of t){
if(a!==i)return 0;i+=s}return o?i===r+1?s:0:i>r?s:0}function fs(t,e){return t.length<2?t[0]??"":t.length===2?`${t[0]} ${e.
and} ${t[1]}`:`${t.slice(0,-1).join(", ")}${e.serialAnd} ${t[t.length-1]}`}function sn(t,e){let n=[],r=0;for(;r<t.length;){
let o=r;for(;o+1<t.length&&t[o+1]===t[o]+1;)o++;if(o>r+1)n.push(`${t[r]}-${t[o]}`);else for(let s=r;s<=o;s++)n.push(String(
t[s]));r=o+1}return fs(n,e)}function fv(t,e){let n=Vn(t.second),r=Vn(t.minute),o=Vn(t.hour),s=n.length===60,i=r.length===
60,a=o.length===24,c=n.length===1&&n[0]===0,l=ms(n,0,0,59),u=ms(r,0,0,59),d=ms(o,0,0,23);if(s&&i&&a)return e.everySecond;
if(c&&i&&a)return e.everyMinute;if(c&&u&&a)return e.atPhrase(e.everyXMinutes(u));if(!s&&o.length===1&&r.length===1){let f=e.
timeOfDay(o[0],r[0]);return c?e.atTime(f):l?e.atTimeAndEveryXSeconds(f,l):n.length===1?e.atTime(e.timeOfDay(o[0],r[0],n[0])):
e.atTimeAtSecond(f,sn(n,e))}if((c||s)&&i&&!a){let f=s?e.everySecond:e.everyMinute;return d?`${f}, ${e.everyXHours(d)}`:e.
everyPastPhrase(f,e.pastHourPhrase(sn(o,e)))}let m=[];if(s?m.push(e.everySecond):c||m.push(l?e.everyXSeconds(l):e.secondPhrase(
sn(n,e))),u)m.push(e.everyXMinutes(u));else if(!i){let f=e.minutePhrase(sn(r,e));m.push(a?e.minutePastEveryHourPhrase(f):
f)}return a||m.push(d?e.everyXHours(d):e.hourPhrase(sn(o,e))),m.length===0?e.everyMinute:m.length>1&&m[0]===e.everySecond?
m.join(", "):e.atPhrase(m.join(", "))}function ed(t,e){let n=[],r=Vn(t.day,1);r.length&&n.push(e.dayPhrase(sn(r,e))),t.lastDayOfMonth&&
n.push(e.lastDayOfMonth);let o=Vn(t.nearestWeekdays,1);return o.length&&n.push(e.weekdayNearestDay(sn(o,e))),t.lastWeekday&&
n.push(e.lastWeekdayOfMonth),fs(n,e)}function hv(t,e){let n=[],r=t.dayOfWeek.slice(0,7),o=a=>fs(e.dayNames.filter((c,l)=>a(
r[l])),e),s=o(a=>a!==ct&&(a&hc)!==0);s&&n.push(e.lastDayOfWeekOfMonth(s)),nd.forEach((a,c)=>{let l=o(u=>u!==ct&&(u&a)!==
0);l&&n.push(e.nthDayOfWeekOfMonth(c+1,l))});let i=o(a=>a===ct);return i&&n.push(i),n}function pv(t,e,n){let r=t.day.every(
u=>u!==0),o=t.dayOfWeek.slice(0,7).every(u=>u===ct);if(t.starDOW)return r?"":n.onPhrase(ed(t,n));let s=hv(t,n),i=fs(s,n);
if(t.starDOM)return o?"":n.onPhrase(i);let a=e||t.useAndLogic;if(r||o)return!a||r&&o?"":n.onPhrase(r?i:ed(t,n));let c=n.
onPhrase(ed(t,n)),l=s.length>1||t.dayOfWeek.slice(0,7).filter(Boolean).length>1;return a?`${c} ${l?n.ifAlsoOneOf(i):n.ifAlso(
i)}`:t.day.filter(Boolean).length+t.nearestWeekdays.filter(Boolean).length+Number(t.lastDayOfMonth)+Number(t.lastWeekday)>
1||l?`${c}, ${n.and} ${n.onPhrase(i)}`:`${c} ${n.or} ${i}`}function yv(t,e){let n=Vn(t.month,1);if(n.length===12)return"";
let r=ms(n,1,1,12);return r?e.inPhrase(e.everyXMonths(r)):e.inPhrase(fs(n.map(o=>e.monthNames[o-1]),e))}function gv(t,e){
if(t.starYear)return"";let n=Vn(t.year,0,1);if(n.length===9999)return"";let r=ms(n,0,1,9999,!1);return r?e.inPhrase(e.everyXYears(
r)):e.inPhrase(e.yearPhrase(sn(n,e)))}function wv(t,e,n=rd){let r=[fv(t,n),pv(t,e,n),yv(t,n),gv(t,n)].filter(o=>o).join(
", ");return r?r.charAt(0).toUpperCase()+r.slice(1)+".":""}var Bn=1440*60*1e3,Gn=3600*1e3,nb=30*1e3,cc=[],lb=class{name;options;_states;fn;_startAtRoundingMs=0;_stopAtRoundingMs=0;_manualRun;_passedRun;_lastIntervalRun;_lastIntervalRunFromDate;getTz(){
return this.options.timezone??this.options.utcOffset}get _startAt(){return this.options.startAt}get _stopAt(){return this.
options.stopAt}_nextTarget(t,e,n=!1){let r=this._next(t,e,void 0,n),o=this._manualRun;if(r&&!t&&this._startAt&&this.options.
interval&&o&&o.getTime()<=e.getTime()){let s=this._next(o,e);(!s||r.getTime()<s.getTime())&&(r=s&&this._next(r,e))}return r?
r.getDate(!1):null}_previousTarget(t,e){let n=this._previous(new Date(this._toMs(t??e)),{startAt:this._startAt,stopAt:this.
_stopAt});return n?n.getDate(!1):null}_patternDate(t){return td(new $(new Date(t),this.getTz()),-(this.options.dayOffset??
0))}_onceRun(){let t=this._states.once,e=this.options.dayOffset??0;if(!t||!e)return t;let n=td(t,e),r=n.tz;if(typeof r==
"number")return new $(n.getDate(),r);let o=dc(Kn(n.year,n.month+1,n.day,n.hour,n.minute,n.second,r)),s=o.kind==="single"?
o.date:o.kind==="ambiguous"?o.earlier:new Date(ic(o.before.getTime(),o.after.getTime(),r));return new $(new Date(s.getTime()+
n.ms),r)}_isBeforeStartAt(t,e){return!!e&&t<e.getTime()-this._startAtRoundingMs}_isAtOrAfterStopAt(t,e){return!!e&&t>=e.
getTime()-this._stopAtRoundingMs}static validate(t,e){try{if(e!==void 0&&typeof e!="object"&&!ds(e))throw new Error("Cro\
n: Invalid argument passed for optionsIn. Should be one of function, or object (options).");let n=eb(e);return sb(t)?new $(
t,n.timezone??n.utcOffset):new Ju(t,n.timezone,n),n.timezone&&new $(new Date,n.timezone),{valid:!0}}catch(n){let{message:r,
field:o,value:s}=n??{},i=typeof r=="string"?r:String(n);return o===void 0?{valid:!1,message:i}:{valid:!1,message:i,field:o,
value:s}}}constructor(t,e,n){let r,o;if(ds(e))o=e;else if(typeof e=="object")r=e;else if(e!==void 0)throw new Error("Cro\
n: Invalid argument passed for optionsIn. Should be one of function, or object (options).");if(ds(n))o=n;else if(typeof n==
"object")r=n;else if(n!==void 0)throw new Error("Cron: Invalid argument passed for funcIn. Should be one of function, or\
 object (options).");this.name=r?.name;let s=r?.startAt,i=r?.stopAt;this.options=eb(r),s&&this._startAt&&(this._startAtRoundingMs=
this._startAt.getTime()-this._toMs(s)),i&&this._stopAt&&(this._stopAtRoundingMs=this._stopAt.getTime()-this._toMs(i));let a=sb(
t);if(this._states={kill:!1,running:0,previousRun:void 0,startedRuns:0,previousRunNumber:0,currentRun:void 0,once:void 0,
currentTimeout:void 0,maxRuns:r?this.options.maxRuns:void 0,paused:this.options.paused,pattern:a?new Ju("* * * * *",void 0,
{mode:"auto"}):new Ju(t,this.options.timezone,this.options)},a&&(this._states.once=new $(t,this.getTz())),this.name){if(cc.
find(c=>c.name===this.name))throw new Error("Cron: Tried to initialize new named job '"+this.name+"', but name already t\
aken.");cc.push(this)}if(o!==void 0){this.fn=o;try{this.schedule()}catch(c){throw this.stop(),c}}return this}nextRun(t){
return this._nextTarget(t,new Date,!!t)}nextRuns(t,e){return this._states.maxRuns!==void 0&&t>this._states.maxRuns&&(t=this.
_states.maxRuns),this._enumerateRuns(t,e||void 0,"next",!!e)}previousRuns(t,e){return this._startAt&&this.options.interval&&
!this._states.once?this._previousIntervalRuns(t,this._toMs(e||new Date),this._startAt):this._enumerateRuns(t,e||void 0,"\
previous")}enumerate(t){return new kv(this,t)}_enumerateRuns(t,e,n,r=!1){let o=[],s=new Date,i=e;for(;t-- >0;){let a=n===
"next"?this._nextTarget(i,s,r):this._previousTarget(i,s);if(!a)break;o.push(a),i=a,r=!1}return o}match(t){let e=new $(t,
this.getTz());if(e.ms=0,this._states.once){let n=new $(this._states.once);return n.ms=0,e.getTime()===n.getTime()}return e.
match(this._states.pattern,this.options)}getPattern(){return this._states.once?void 0:this._states.pattern.pattern}describe(t=rd){
if(!this._states.once)return wv(this._states.pattern,!!this.options.domAndDow,t)}getOnce(){return this._states.once?this.
_states.once.getDate():null}isRunning(){if(this._states.paused||this._states.kill||this.fn===void 0)return!1;if(this._states.
currentTimeout!==void 0)return!0;let t=this._states.once?this._states.currentRun:void 0;return this._nextTarget(t,new Date)!==
null}isStopped(){return this._states.kill}isBusy(){return this._states.running>0}currentRun(){return this._states.currentRun?
this._states.currentRun.getDate():null}previousRun(){return this._states.previousRun?this._states.previousRun.getDate():
null}msToNext(t){let e=new Date,n=this._nextTarget(t,e,!!t);return n?n.getTime()-this._toMs(t??e):null}_clearTimeout(){this.
_states.currentTimeout!==void 0&&(clearTimeout(this._states.currentTimeout),this._states.currentTimeout=void 0)}stop(){this.
_states.kill=!0,this._clearTimeout();let t=cc.indexOf(this);t>=0&&cc.splice(t,1)}pause(){return this._states.paused=!0,!this.
_states.kill}resume(){return this._states.paused=!1,!this._states.kill}schedule(t){return this._schedule(t)}_schedule(t,e){
if(t&&this.fn)throw new Error("Cron: It is not allowed to schedule two functions using the same Croner instance.");t&&(this.
fn=t),this._clearTimeout();let n=e??new Date,r=this._nextTarget(void 0,n);if(r===null||isNaN(r.getTime()))return this.fn!==
void 0&&this.stop(),this;let o=r.getTime()-n.getTime();o>nb&&(o=nb);let s=this._states.running>0&&this.options.protect,i=this.
_states.paused||s;return(o<0||o===0&&i)&&(o=i?1e3:0),this._states.currentTimeout=setTimeout(()=>this._checkTrigger(r),o),
this._states.currentTimeout&&this.options.unref&&mv(this._states.currentTimeout),this}async _trigger(t){this._states.running++;
let e=++this._states.startedRuns;this._states.currentRun=new $(t,this.getTz());let n=this.options.catch;try{this.fn!==void 0&&
await this.fn(this,this.options.context)}catch(r){if(!n)throw r;if(ds(this.options.catch))try{Promise.resolve(this.options.
catch(r,this)).catch(()=>{})}catch{}}finally{e>this._states.previousRunNumber&&(this._states.previousRunNumber=e,this._states.
previousRun=new $(t,this.getTz())),this._states.running--}}async trigger(){let t=new Date;this._manualRun=new $(t,this.getTz());
let e=this._trigger(t);this.options.interval&&this._states.currentTimeout!==void 0&&this._schedule(),await e}runsLeft(){
return this._states.maxRuns}_checkTrigger(t){if(this._states.currentTimeout=void 0,this._states.kill)return;let e=new Date,
n=e.getTime()>=t.getTime(),r=n&&!this._states.paused,o=this._states.running>0&&this.options.protect;if(r&&!o)this._states.
maxRuns!==void 0&&this._states.maxRuns--,this._manualRun=void 0,this._trigger(e);else if(n){let s=this._states.currentRun;
if(this.options.interval&&!this._startAt&&!this._states.once&&s&&t.getTime()>s.getTime()){let i=this._passedRun?.last===
s?this._passedRun.reset:void 0;this._passedRun={last:s,skipped:new $(t,this.getTz()),reset:i}}r&&o&&ds(this.options.protect)&&
setTimeout(()=>this.options.protect(this),0)}this._schedule(void 0,r?void 0:e)}_next(t,e,n,r=!1){if(this._states.kill||this.
_states.maxRuns!==void 0&&this._states.maxRuns<=0)return null;let o=n?n.startAt:this._startAt,s=n?n.stopAt:this._stopAt,
i=!!t,a=!!(t||this._states.currentRun);if(!t&&o&&this.options.interval&&!this._states.once)t=this._calculatePreviousRun(
o,e),a=!!t;else if(r&&t&&o&&this.options.interval&&!this._states.once){let d=this._toMs(t);if(d>=o.getTime()){let m=this.
_calculatePreviousRun(o,new Date(d),!0);m?(t=m,a=!0):a=!1}}else if(!t&&this.options.interval&&this._states.currentRun&&!this.
_states.once){let d=(e??new Date).getTime(),m=this._states.currentRun,f=this._passedRun?.last===m?this._passedRun:void 0,
h=f?.skipped,y=f?.reset;y&&y.getTime()>d&&(y=void 0);let p=f?.run&&f.run.getTime()<=d?f.run:m;y&&y.getTime()>p.getTime()&&
(p=y),h&&h.getTime()<=d&&h.getTime()>p.getTime()&&(p=h),t=this._lastPassedIntervalRun(p,d),t===null&&(t=y=new $(new Date(
d),this.getTz())),this._passedRun=t||h?{last:m,skipped:h,reset:y,run:t}:void 0,a=!!t}let c=this._toMs(t??e??new Date);o&&
!this._states.once&&c<o.getTime()&&(c=o.getTime()-1e3,a=!1);let l=this._onceRun(),u=l??this._findOccurrence(c,1,a);if(l){
let d=l.getTime();if(this._isBeforeStartAt(d,o)||this._isAtOrAfterStopAt(d,s)||this._states.currentRun&&d<=this._states.
currentRun.getTime()||(i?c>=d:c-this._toMs(l)>1e3&&!this.options.allowPast))return null}return u===null||this._states.maxRuns!==
void 0&&this._states.maxRuns<=0||this._states.kill||s&&u.getTime()>=s.getTime()?null:u}_lastPassedIntervalRun(t,e){let n=t.
getTime(),r=this.options.interval*1e3,o=32,s=t.year>=1&&e-n>=o*r?this._findOccurrence(e-o*r,1):null,i=!1;if(s&&s.getTime()<=
e)for(let a=0;a<o;a++){let c=e-a*r,l=this._findOccurrence(c-r,1);if(!l||l.year>9999)continue;let u=l.getTime();if(!(u>c||
u-r<n)&&this._findOccurrence(u-r,1)?.getTime()===u){t=l,i=!0;break}}if(!i&&e-n>Ev){if(e-n<r)return t;let a=this._findOccurrence(
n,1,!0);if(!a||a.getTime()>e)return t}else{let a=this._intervalRunsBefore(t,e+1,1,!0,bv);if(a)return a[0]}return null}_previous(t,e){
let n=this._toMs(t??new Date),r=this._onceRun();if(r){let s=r.getTime();return!this._isBeforeStartAt(s,e.startAt)&&!this.
_isAtOrAfterStopAt(s,e.stopAt)&&s<n?r:null}let o=this._findOccurrence(n,-1,!1,e.stopAt);return o===null||e.startAt&&o.getTime()<
e.startAt.getTime()?null:o}_toMs(t){if(t instanceof Date)return t.getTime();let e=new $(t,this.getTz());return e.getTime()+
(typeof e.tz=="string"?e.ms:0)}_findOccurrence(t,e,n=!1,r){let o=this.options.interval??0,s=o>1&&(e===-1||n);if(o&&e===-1&&
(t=Math.floor(t/1e3)*1e3),s&&(t+=(o-1)*1e3*e),r&&(t=Math.min(t,r.getTime())),s){let d=new Date(t);if(isNaN(d.getTime()))
return null;let m=new $(d,this.getTz()).year;if(!(m>=1&&m<=9999))return null;n=!1}let i=this._walk(this._patternDate(t),
t,e,n),a=this.getTz();if(this._states.pattern.isFixedTime&&e===1||typeof a=="number"||iv(t,a)!==(e===1?"earlier":"later"))
return i;let c=Math.floor(t/1e3)*1e3,l=e===1?ic(c,c+Bn,a):ic(c-Bn,c,a)-1e3;if(i&&(l-i.getTime())*e>0)return i;let u=this.
_walk(this._patternDate(l),l-e,e,!1,!0);return!i||!u?i??u:(i.getTime()-u.getTime())*e>0?u:i}_walk(t,e,n,r,o=!1){let s=this.
_states.pattern,i=(l,u)=>n===1?l.increment(s,this.options,u):l.decrement(s,this.options,u),a=new $(t,this.getTz());(!o||
!a.match(s,this.options))&&(a=i(a,r));let c=Math.max(1,t.year);for(;a;){if(n===1&&s.starYear&&a.year-c>400)return null;let l=this.
_runAt(a,e,n);if(l)return new $(l,this.getTz());a=i(a,!1)}return null}_runAt(t,e,n){let r=d=>(d.getTime()-e)*n>0,o=td(t,
this.options.dayOffset??0),s=o.tz;if(typeof s=="number"){let d=o.getDate();return r(d)?d:null}let i=Kn(o.year,o.month+1,
o.day,o.hour,o.minute,o.second,s),a=dc(i),c=this._states.pattern.isFixedTime;if(a.kind==="single")return r(a.date)?a.date:
null;if(a.kind==="ambiguous"){let{earlier:d,later:m}=a;return(c?[d]:n===1?[d,m]:[m,d]).find(r)??null}if(!c)return null;let l=new Date(
ic(a.before.getTime(),a.after.getTime(),s)),u=an(l,s);return u.y===i.y&&u.m===i.m&&u.d===i.d&&r(l)?l:null}_calculatePreviousRun(t,e,n=!1){
let r=new $(e,this.getTz()).getTime();if(t.getTime()>r)return;let o=null,s=n?[this._lastIntervalRunFromDate,this._lastIntervalRun]:
[this._lastIntervalRun];for(let a of s)a&&a.startAtMs===t.getTime()&&a.run.getTime()<=r&&(!o||a.run.getTime()>o.getTime())&&
(o=a.run);if(!o&&(o=this._findOccurrence(t.getTime()-1e3,1),o===null||o.getTime()>r))return;o=this._intervalRunsBefore(o,
r+1,1)[0];let i={startAtMs:t.getTime(),run:o};return n?this._lastIntervalRunFromDate=i:this._lastIntervalRun=i,o}_previousIntervalRuns(t,e,n){
if(!(t>0))return[];let r=n.getTime(),o=Math.min(e,this._stopAt?.getTime()??1/0),s=c=>this._intervalRunsBefore(c,o,t),i=this.
_lastIntervalRunFromDate,a=i&&i.startAtMs===r?s(i.run):[];return a.length<t&&(a=s(this._findOccurrence(r-1e3,1))),a.length&&
(this._lastIntervalRunFromDate={startAtMs:r,run:a[0]}),a.reverse().map(c=>c.getDate(!1))}_intervalRunsBefore(t,e,n,r=!0,o=1/0){
let s=[],i=this.options.interval*1e3,a=(r?this._repeatDays()??0:0)*Bn,c=this.getTz(),l=a?new Map:void 0,u=r?this._repeatTime():
void 0,d=new Map,m=NaN,f=-1/0,h=!1,y=0,p=0,g=t;for(;g&&g.getTime()<e;){if(++p>o)return null;let E=g.getTime();if(s.push(
g),s.length>n&&s.shift(),l&&!g.ms&&E>=f){let O=Qe(g.year,g.month,g.day,g.hour,g.minute,g.second),C=(O-E)/1e3*1e9+(O%a+a)%
a,L=l.get(C);if(!L)l.size<rb?l.set(C,{ms:E,index:y}):l=void 0;else{let be=E-L.ms,_=e-(Math.ceil(n/(y-L.index))+1)*be,X=ob(
L.ms-lc,_+lc,c);X!==void 0&&(_=Math.min(_,X-lc));let lt=Math.floor((_-E)/be);if(l.clear(),lt>0){g=new $(new Date(E+lt*be),
c),s.length=0,h=!0;continue}X===void 0?l=void 0:f=X+lc}}if(u&&!g.ms){let O=Qe(g.year,g.month,g.day,g.hour,g.minute,g.second),
C=O-E,L=Math.floor(O/u.segmentMs);L!==m&&(d.clear(),m=L);let be=C/1e3*1e9+(O%u.periodMs+u.periodMs)%u.periodMs,_=d.get(be);
if(!_)d.size<rb&&d.set(be,{ms:E,index:y});else{let X=E-_.ms,lt=y-_.index,Pt=Math.min(e-(Math.ceil(n/lt)+1)*X,(L+1)*u.segmentMs-
C-1e3-Math.ceil((n-1)/lt)*X),hs=ob(_.ms-Gn,Pt+X+Gn,c);hs!==void 0&&(Pt=Math.min(Pt,hs-2*Gn-X));let ld=Math.floor((Pt-E)/
X);if(d.clear(),ld>0){g=new $(new Date(E+ld*X),c),s.length=0,h=!0;continue}}}if((g.ms?this._toMs(g):E)+i>=e)break;g=this.
_findOccurrence(E,1,!0),y++}return h&&s.length<n?this._intervalRunsBefore(t,e,n,!1,o-p):s}_repeatTime(){let t=this._states.
pattern,e=r=>r.every(o=>o===1),n=e(t.hour);if(e(t.minute))return{periodMs:6e4,segmentMs:n?Bn:Gn};if(n)return{periodMs:Gn,
segmentMs:Bn}}_repeatDays(){let t=this._states.pattern,e=r=>r.every(o=>o===1);if(!t.starYear||t.lastDayOfMonth||t.lastWeekday||
t.nearestWeekdays.some(r=>r)||!e(t.day)||!e(t.month))return;let n=t.dayOfWeek.slice(0,7);if(t.starDOW||n.every(r=>r===ct))
return 1;if(n.every(r=>r===0||r===ct))return 7}},rb=1e5,bv=3e3,Ev=31*Bn,lc=2*Bn;function ob(t,e,n){if(typeof n=="number"||
!(e>t))return;let r=s=>mc(new Date(s),n),o=r(t);for(let s=t+Gn;;s+=Gn){let i=Math.min(s,e);if(r(i)!==o)return i;if(i===e)
return}}function sb(t){return t instanceof Date||typeof t=="string"&&t.indexOf(":")>0}function td(t,e){let n=new $(t,t.tz);
if(e===0)return n;let r=new Date(Qe(t.year,t.month,t.day+e));return n.year=r.getUTCFullYear(),n.month=r.getUTCMonth(),n.
day=r.getUTCDate(),n}var kv=class{cron;cursor;cursorIsStartDate;now;done;initialMaxRuns;remainingRuns;constructor(t,e){this.
cron=t,this.initialMaxRuns=t.runsLeft()??1/0,this.reset(e)}next(){if(this.done||this.remainingRuns<=0)return this.done=!0,
{value:void 0,done:!0};let t=this.cron._nextTarget(this.cursor,this.now,this.cursorIsStartDate);return t===null?(this.done=
!0,{value:void 0,done:!0}):(this.cursor=new Date(t.getTime()),this.cursorIsStartDate=!1,this.remainingRuns--,{value:t,done:!1})}peek(){
return this.done||this.remainingRuns<=0?null:this.cron._nextTarget(this.cursor,this.now,this.cursorIsStartDate)}reset(t){
this.cursor=t instanceof Date?new Date(t.getTime()):t??void 0,this.cursorIsStartDate=!!t,this.now=new Date,this.done=!1,
this.remainingRuns=this.initialMaxRuns}[Symbol.iterator](){return this}};var Rv={fixedTimeRule:"no-wildcard",sloppyRanges:!0,mode:"5-or-6-parts"},ub='a cron expression with five fields, or six \
with seconds first, such as "0 8 * * *"',od='an IANA time zone, such as "Europe/Berlin"',Sv="an expression without AWS's\
 year, because we read the first of six fields as seconds",Tv='an expression with names such as "MON" for weekdays, beca\
use this platform counts Sunday as 1',Ov=/^(CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)$/i,xv=/Invalid value for \w+|From value is larger than to value|steps cannot be greater than [a-z ]+part/;
function sd({cron:t,timeZone:e="UTC"},n){(typeof t!="string"||t.includes(":"))&&R("cron",t,ub),(typeof e!="string"||!e)&&
R("timeZone",e,od),/^[a-z]{3}$/i.test(e)&&!Ov.test(e)&&R("timeZone",e,od),/^\s*(CRON_)?TZ=/.test(t)&&R("cron",t,'an expr\
ession whose zone is in "timeZone" instead'),vv(t)&&R("cron",t,Sv);let r=_v(t,e);return Cv(r,e,n)||R("cron",t,"an expres\
sion for a date that exists"),{periodAt(o){let[s]=r.previousRuns(1,we(o+1));return{start:Number(s),end:Number(r.nextRun(
we(o)))}}}}function id(t,e){let n=sd(t,e),r=db(t.cron).at(-1);return Av()&&/(^|[,+-])\d/.test(r)&&R("cron",t.cron,Tv),n}
function Av(){return Je()||!!globalThis.Deno?.cron}var db=t=>t.trim().split(/\s+/);function vv(t){let e=db(t),[,,n,,r]=e;
return e.length===6&&(n==="?"||r==="?")}function _v(t,e){let n=e==="UTC"?{utcOffset:0}:{timezone:e};try{return new lb(t,
{...Rv,...n})}catch(r){let[o]=xv.exec(`${r}`)??[];R("cron",t,o?`a valid cron expression (${o.toLowerCase()})`:ub)}}function Cv(t,e,n){
try{return t.nextRun(we(n))!==null}catch{R("timeZone",e,od)}}var cd=["cron","timeZone","repeatable","wait","ttl","maxHold","commandTimeout","owner","signal"],ad='Pass the time for w\
hich the run was scheduled, or use "cron" if you do not know it.';function fb(t,e){let{at:n,cron:r,timeZone:o,...s}=yb("\
runScheduled",t,["at",...cd,"waitUntil"]);if(n===void 0==(r===void 0))throw new w('runScheduled() needs exactly one of "\
at", the scheduled time, and "cron", the expression of the schedule.');if(n!==void 0&&o!==void 0)throw new w('"timeZone"\
 only applies to "cron". Remove it, because "at" is an exact time.');return{when:n===void 0?id({cron:r,timeZone:o},e):Lv(
n,e),...gb(s)}}function hb(t,e){let{cron:n,timeZone:r,onError:o,...s}=yb("schedule",t,[...cd,"onError"]);return o!==void 0&&
typeof o!="function"&&R("onError",o,"a function"),{expression:sd({cron:n,timeZone:r},e),onError:o,...gb(s)}}function pb(t,e){
let n=[...cd,"onError","grace"],{grace:r,...o}=Te(t,"options",n);return hn("grace",r),{expression:id(o,e),grace:r===void 0?
r:I("grace",r,0,31*864e5)}}function yb(t,e,n){if(typeof e=="function")throw new w(`Options go before the job: ${t}(locks\
, name, { cron: "0 * * * *" }, job).`);return Te(e,"options",n)}function gb({repeatable:t=!1,wait:e,...n}){return typeof t!=
"boolean"&&R("repeatable",t,"a boolean"),{repeatable:t,wait:e===void 0?e:I("wait",e,Ve,1/0),lockOptions:n}}function Lv(t,e){
let n=we(Pv(t)).getTime();Number.isNaN(n)&&R("at",t,"a valid Date, Instant or ZonedDateTime, Cloudflare's controller or \
Vercel's metadata");let r=`"at" is ${jn(n)}`;if(n%Ve!==0)throw new w(`${r}, which has milliseconds, so it differs betwee\
n instances. ${ad}`);if(n>e+cs)throw new w(`${r}, over a minute ahead. ${ad}`);if(n<e-Un)throw new w(`${r}, over 32 days\
 ago. ${ad}`);return n}function Pv(t){if(mb(t))return Number(t);let{epochMilliseconds:e,scheduledTime:n,scheduledAt:r}=Object(
t);return typeof e=="number"?e:typeof n=="number"?Math.floor(n/ue)*ue:mb(r)||typeof r=="string"&&/T[\d:.]+(Z|[+-][\d:]+)$/.
test(r)?Math.floor(Number(we(r))/Ve)*Ve:Number.NaN}var mb=t=>Object.prototype.toString.call(t)==="[object Date]";function P2(t,e,n,r){let{context:o}=je(t,"schedule");if(Je()||"EdgeRuntime"in globalThis)throw new w("schedule() needs a\
 process that keeps running, which this runtime does not have. Call runScheduled() from the platform's cron trigger.");let s=hb(
n,o.clock.now());if(o.closing)return Promise.resolve();let i=Bu(t,"schedule",e,s.lockOptions,r);if(i.settings.signal?.aborted)
return Promise.resolve();let a=Xw(i,s.expression);return new oc(i,s).run().finally(a)}async function N2(t,e,n,r){let o=je(
t,"runScheduled").context.clock.now(),{when:s,repeatable:i,wait:a,lockOptions:c}=fb(n,o),l=Bu(t,"runScheduled",e,c,r),u={
now:o,repeatable:i,wait:a,settings:l.settings},d=typeof s=="number"?Bw(s,u):Gw(s.periodAt,u);return await new io(l,d).run()}
async function I2(t,e,n){let r=je(t,"isOverdue").context.clock.now(),{expression:o,grace:s}=pb(n,r),i=tc(Wn(o.periodAt(r))/
2,5*ue,qn),c=s===void 0&&i<qn&&(await t.query(e)).held,l=await Yu(t,"isOverdue",e),u=c||l.runs.some(({finishedAt:m=-1/0})=>m>
r-i),d=o.periodAt(r-(s??(u?qn:i))).start;return d>=r-Un&&!qw(l,d,r)}export{co as LockBackendError,lo as LockClosedError,Ye as LockError,cn as LockLostError,w as LockOptionsError,ut as LockTimeoutError,
Nq as LocksObject,Mn as SingleFlightError,g$ as clientOptions,FR as createLocks,pB as database,IV as deleteResult,Iq as durableObject,
y$ as ioredis,de as isLockError,I2 as isOverdue,KA as lastRun,rq as memory,JB as mongoClientOptions,zB as mongodb,gB as mysql2Options,
yB as pgOptions,dK as quorum,N2 as runScheduled,P2 as schedule,NV as singleFlight,D1 as upstash};
